package io.lockstep.node.state.storage;

import io.lockstep.node.state.storage.TombstoneRanges.EmptyRange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A cursor that jumps over {@link TombstoneRanges}. It reads up to the next such range, and reopens after it. */
final class TombstoneSkippingCursor implements Cursor {
    interface Opener {
        Cursor open(byte[] from, byte @Nullable [] to);
    }

    private final TombstoneRanges ranges;
    private final long asOfWrite;
    private final byte @Nullable [] upperBound;
    private final Opener opener;
    private @Nullable EmptyRange ahead;
    private Cursor current;

    TombstoneSkippingCursor(
            TombstoneRanges ranges, long asOfWrite, byte[] from, byte @Nullable [] upperBound, Opener opener) {
        this.ranges = ranges;
        this.asOfWrite = asOfWrite;
        this.upperBound = upperBound;
        this.opener = opener;
        this.current = walkFrom(from);
        goAround();
    }

    private Cursor walkFrom(byte[] key) {
        byte[] from = key;
        ahead = inRange(ranges.next(from, asOfWrite));
        while (ahead != null && ahead.holds(from)) {
            from = ahead.to();
            ahead = inRange(ranges.next(from, asOfWrite));
        }
        return opener.open(from, ahead == null ? upperBound : ahead.from());
    }

    private @Nullable EmptyRange inRange(@Nullable EmptyRange range) {
        boolean beyond = range != null && upperBound != null && Arrays.compareUnsigned(range.from(), upperBound) >= 0;
        return beyond ? null : range;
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
    public int copyValue(ByteBuffer target) {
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
