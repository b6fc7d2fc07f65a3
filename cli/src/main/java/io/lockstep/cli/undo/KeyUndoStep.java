package io.lockstep.cli.undo;

import com.google.protobuf.ByteString;
import io.lockstep.api.Compare;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.proto.text.ShellQuoting;
import org.jspecify.annotations.Nullable;

/**
 * What an undo does to one key, in {@code kv undo} and in the console. It has no I/O. A null version is a key
 * that does not exist.
 *
 * @param before the version to go back to
 * @param after the version that the mistake left
 * @param now the version at the revision that is shown
 */
public record KeyUndoStep(
        ByteString key,
        @Nullable KeyValue before,
        @Nullable KeyValue after,
        @Nullable KeyValue now) {
    private static final int SHOWN_BYTES = 60;

    public enum Verdict {
        NOTHING,
        WRITE,
        /** Such a key belongs to a running process, or to one that is gone. A copy of a lock would never be released. */
        LEASED,
        /** A later change would be lost. */
        CONFLICT
    }

    public Verdict verdict() {
        if (isAlike(before, after) || isAlike(before, now)) {
            return Verdict.NOTHING;
        }
        if (lease(before) != 0 || lease(now) != 0) {
            return Verdict.LEASED;
        }
        return modRevision(after) == modRevision(now) ? Verdict.WRITE : Verdict.CONFLICT;
    }

    private static boolean isAlike(@Nullable KeyValue one, @Nullable KeyValue other) {
        return (one == null || other == null)
                ? (one == null && other == null)
                : (one.getValue().equals(other.getValue()) && one.getLease() == other.getLease());
    }

    private static long lease(@Nullable KeyValue version) {
        return version == null ? 0 : version.getLease();
    }

    private static long modRevision(@Nullable KeyValue version) {
        return version == null ? 0 : version.getModRevision();
    }

    /** Returns a transaction that writes only if the key is still as it was shown. */
    public TxnRequest toRequest() {
        RequestOp.Builder write = RequestOp.newBuilder();
        if (before == null) {
            write.getRequestDeleteRangeBuilder().setKey(key);
        } else {
            write.getRequestPutBuilder().setKey(key).setValue(before.getValue());
        }
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setModRevision(modRevision(now)))
                .addSuccess(write)
                .build();
    }

    String line() {
        String name = ShellQuoting.of(key);
        return switch (verdict()) {
            case NOTHING -> "";
            case WRITE ->
                (before == null ? "delete " + name : "put " + name + " " + shown(before)) + "  # " + present();
            case LEASED -> "skip " + name + "  # it " + (lease(now) == 0 ? "had" : "has") + " a lease";
            case CONFLICT -> "keep " + name + "  # changed again, " + present();
        };
    }

    private String present() {
        return now == null ? "now missing" : "now " + shown(now) + " of revision " + now.getModRevision();
    }

    private static String shown(KeyValue version) {
        ByteString value = version.getValue();
        return value.size() <= SHOWN_BYTES
                ? ShellQuoting.of(value)
                : ShellQuoting.of(value.substring(0, SHOWN_BYTES)) + "... (" + SitePrinter.number(value.size())
                        + " bytes)";
    }
}
