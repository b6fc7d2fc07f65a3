package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Codec;
import io.lockstep.client.Compare;
import io.lockstep.client.GetOptions;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.Answers;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.Misuse;
import io.lockstep.client.internal.port.Port;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One read-modify-write of a key. It reads the key, calls the user's function, and writes the result if the key has not
 * changed since that read. After a conflict it starts again; see {@link Conflicts}. Only one step runs at a time, so
 * most fields need no lock.
 */
public final class Updating<V> {
    private final OnceCaller once;
    private final Caller caller;
    private final Port port;
    private final Executor users;
    private final Order<V> order;
    private final ByteString key;
    private final CompletableFuture<Optional<V>> result = new CompletableFuture<>();

    /**
     * True from the start of a write until it is known not to have happened. The thread that closes the client reads it
     * too.
     */
    private volatile boolean writing;

    private int conflicts;
    private long attemptedNanos;

    /** The arguments of an update. The key does not include the keyspace's prefix. */
    public record Order<V>(String key, Codec<V> codec, Function<Optional<V>, Optional<V>> function) {}

    private Updating(OnceCaller once, Port port, Executor users, Order<V> order) {
        this.once = once;
        this.caller = once.caller();
        this.port = port;
        this.users = users;
        this.order = order;
        this.key = port.prefix().added(ByteString.copyFromUtf8(order.key()));
    }

    /**
     * Starts the update, which completes with the new value. Once the future is cancelled, the function is not called
     * again.
     *
     * @param users runs the user's function and codec
     */
    public static <V> CompletableFuture<Optional<V>> start(OnceCaller once, Port port, Executor users, Order<V> order) {
        Updating<V> updating = new Updating<>(once, port, users, order);
        OnceTxn.endWithClient(once.caller(), updating.result, () -> updating.writing);
        updating.read();
        return updating.result;
    }

    private void read() {
        if (!result.isDone()) {
            attemptedNanos = System.nanoTime();
            after(
                    caller.range(GetOptions.DEFAULT.toRequest(key)),
                    answer -> calculate(Answers.key(answer), answer.getHeader().getRevision()));
        }
    }

    private void calculate(KeyValue before, long revision) {
        port.saw(revision);
        users.execute(() -> {
            try {
                if (!result.isDone()) {
                    apply(before);
                }
            } catch (Throwable ofTheUser) { // Kotlin's functions throw checked exceptions too
                result.completeExceptionally(ofTheUser);
            }
        });
    }

    private void apply(KeyValue before) {
        Optional<ByteString> old = before.getModRevision() == 0 ? Optional.empty() : Optional.of(before.getValue());
        Optional<V> value = Objects.requireNonNull(
                order.function().apply(old.map(this::decode)),
                "the function of an update returned null: return Optional.empty() to delete the key");
        Optional<ByteString> bytes =
                value.map(each -> ByteString.copyFrom(order.codec().encode(each)));
        if (bytes.equals(old)) {
            result.complete(value);
        } else if (old.isPresent() && bytes.isPresent() && garbles(old.get(), bytes.get())) {
            result.completeExceptionally(caller.refusal(
                    Status.Code.FAILED_PRECONDITION,
                    "the value of " + order.key() + " is not UTF-8, and updating it as text would destroy bytes:"
                            + " pass a Codec that keeps them"));
        } else if (!result.isDone()) {
            PutOptions options = old.isPresent() ? PutOptions.DEFAULT.keepLease() : PutOptions.DEFAULT;
            write(before, bytes.map(each -> Op.put(key, each, options)).orElseGet(() -> Op.delete(key)), value);
        }
    }

    /** Whether bytes were decoded as text, and the characters that replaced them are about to be stored. */
    private static boolean garbles(ByteString old, ByteString next) {
        return !old.isValidUtf8() && next.isValidUtf8() && Misuse.hasReplacement(next.toStringUtf8());
    }

    /** Decodes the value, and rejects null, which the user's function would mistake for a missing key. */
    private V decode(ByteString bytes) {
        return Objects.requireNonNull(
                order.codec().decode(bytes.toByteArray()), "the codec of an update returned null");
    }

    private void write(KeyValue before, Op change, Optional<V> value) {
        Compare isUnchanged = Compare.modRevision(key).equalTo(before.getModRevision());
        Function<Mark, Txn> form = mark -> Txn.when(mark.isUnchanged(), isUnchanged)
                .then(change, mark.change(ByteString.EMPTY))
                .otherwise(Op.get(key));
        writing = true;
        after(once.runFor(key, form), outcome -> {
            if (outcome.happened()) {
                port.saw(outcome.revision());
                result.complete(value);
            } else {
                writing = false;
                conflict(outcome.answer());
            }
        });
    }

    private void conflict(TxnResponse answer) {
        if (++conflicts >= Conflicts.MAX) {
            result.completeExceptionally(caller.refusal(
                    Status.Code.ABORTED,
                    "the key " + order.key() + " was changed during each of " + conflicts
                            + " attempts to update it: check that the function does not write this key itself"));
        } else if (Conflicts.skipsPause(conflicts)) {
            calculate(Answers.key(answer, 0), answer.getHeader().getRevision());
        } else {
            long pauseNanos = Conflicts.pauseNanos(conflicts, System.nanoTime() - attemptedNanos);
            var unused = caller.channels().later(pauseNanos, this::read);
        }
    }

    private <A> void after(CompletableFuture<A> call, Consumer<A> next) {
        call.thenAccept(next).exceptionally(failure -> {
            result.completeExceptionally(Futures.cause(failure));
            return null;
        });
    }
}
