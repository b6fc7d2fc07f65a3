package io.lockstep.node.state.storage;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** A cursor that throws {@link ScanTooSlowException} when it exceeds its time limit. */
final class DeadlineCursor implements Cursor {
    private static final long TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Reading the clock costs about as much as a step, so it is read only once in this many steps. */
    private static final int STEPS_PER_CLOCK_READ = 8;

    private final Cursor walk;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private int steps;

    /**
     * @param startNanos the time before the cursor was opened, because opening may be slow too
     */
    DeadlineCursor(Cursor walk, LongSupplier nanoTime, long startNanos) {
        this.walk = walk;
        this.nanoTime = nanoTime;
        this.startNanos = startNanos;
    }

    @Override
    public boolean valid() {
        return walk.valid();
    }

    @Override
    public byte[] key() {
        return walk.key();
    }

    @Override
    public byte[] value() {
        return walk.value();
    }

    @Override
    public int copyValue(byte[] target) {
        return walk.copyValue(target);
    }

    @Override
    public void next() {
        walk.next();
        if (++steps % STEPS_PER_CLOCK_READ == 0 && nanoTime.getAsLong() - startNanos > TIMEOUT_NANOS) {
            throw new ScanTooSlowException();
        }
    }

    @Override
    public void seek(byte[] key) {
        walk.seek(key);
    }

    @Override
    public void close() {
        walk.close();
    }
}
