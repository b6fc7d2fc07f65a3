package io.lockstep.node.state.storage;

import io.lockstep.node.state.storage.DeletedStretches.Stretch;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A cursor that jumps over {@link DeletedStretches}. It reads up to the next such range, and reopens after it. */
final class DetourCursor implements Cursor {
    interface Opener {
        Cursor open(byte[] from, byte @Nullable [] to);
    }

    private final DeletedStretches stretches;
    private final long asOfWrite;
    private final byte @Nullable [] upperBound;
    private final Opener opener;
    private @Nullable Stretch ahead;
    private Cursor current;

    DetourCursor(DeletedStretches stretches, long asOfWrite, byte[] from, byte @Nullable [] upperBound, Opener opener) {
        this.stretches = stretches;
        this.asOfWrite = asOfWrite;
        this.upperBound = upperBound;
        this.opener = opener;
        this.current = walkFrom(from);
        goAround();
    }

    private Cursor walkFrom(byte[] key) {
        byte[] from = key;
        ahead = inRange(stretches.next(from, asOfWrite));
        while (ahead != null && ahead.holds(from)) {
            from = ahead.to();
            ahead = inRange(stretches.next(from, asOfWrite));
        }
        return opener.open(from, ahead == null ? upperBound : ahead.from());
    }

    private @Nullable Stretch inRange(@Nullable Stretch stretch) {
        boolean beyond =
                stretch != null && upperBound != null && Arrays.compareUnsigned(stretch.from(), upperBound) >= 0;
        return beyond ? null : stretch;
    }

    private void goAround() {
        while (!current.valid() && ahead != null) {
            byte[] behind = ahead.to();
            current.close();
            current = walkFrom(behind);
        }
    }

    @Override
    public boolean valid() {
        return current.valid();
    }

    @Override
    public byte[] key() {
        return current.key();
    }

    @Override
    public byte[] value() {
        return current.value();
    }

    @Override
    public int copyValue(byte[] target) {
        return current.copyValue(target);
    }

    @Override
    public void next() {
        current.next();
        goAround();
    }

    @Override
    public void seek(byte[] key) {
        current.close();
        current = walkFrom(key);
        goAround();
    }

    @Override
    public void close() {
        current.close();
    }
}
