package io.lockstep.node.serve.upkeep;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.util.concurrent.TimeUnit;

/**
 * Limits a long-running background task to a quarter of a CPU core. The task calls {@link #run} regularly, and that
 * method sleeps whenever a pause is due.
 *
 * <p>Throttling stops after 20 s, so that the task finishes sooner. The reason is that the task keeps a view of the
 * state open, and an open view prevents overwritten rows from being deleted from disk.
 */
final class CpuThrottle implements Runnable {
    private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long MAX_BREAK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long MAX_THROTTLED_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final long beginNanos = System.nanoTime();
    private long breakEndNanos = beginNanos;

    @Override
    public void run() {
        long now = System.nanoTime();
        long workedNanos = now - breakEndNanos;
        if (workedNanos < WORK_NANOS || now - beginNanos > MAX_THROTTLED_NANOS) {
            return;
        }
        try {
            TimeUnit.NANOSECONDS.sleep(Math.min(3 * workedNanos, MAX_BREAK_NANOS));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new KvException.Failed(KvError.STOPPED);
        }
        breakEndNanos = System.nanoTime();
    }
}
