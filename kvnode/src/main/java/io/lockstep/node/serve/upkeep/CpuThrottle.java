package io.lockstep.node.serve.upkeep;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.util.concurrent.TimeUnit;

/**
 * Throttles long background work to a quarter of a core. The work calls {@link #run} regularly, which sleeps when a
 * pause is due. Throttling ends after 20 s, because the work holds a view of the state, which keeps replaced rows on
 * disk.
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
