package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.loops.EventLoops;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The clock thread, which ticks every 20 ms for all parts of the node that have deadlines. A node that is idle or short of CPU ticks more slowly. */
final class TickScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TickScheduler.class);
    private static final long TICK_MILLIS = 20;
    private static final long IDLE_TICK_MILLIS = 100;

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(task -> DaemonThreads.newThread(task, "lockstep-clock"));

    interface TickListener {
        /** @param nowNanos the current value of {@link System#nanoTime} */
        void onTick(long nowNanos);
    }

    void start(List<TickListener> all, IdleDetector idleDetector, LongUnaryOperator stretched) {
        thread.execute(() -> tickAll(all, idleDetector, stretched));
    }

    /** Runs an extra tick, and waits for it. */
    void tickNow(List<TickListener> all) {
        CompletableFuture.runAsync(() -> all.forEach(TickScheduler::tick), thread)
                .join();
    }

    private void tickAll(List<TickListener> all, IdleDetector idleDetector, LongUnaryOperator stretched) {
        all.forEach(TickScheduler::tick);
        long pauseMillis =
                idleDetector.isIdle(System.nanoTime()) ? IDLE_TICK_MILLIS : stretched.applyAsLong(TICK_MILLIS);
        thread.schedule(() -> tickAll(all, idleDetector, stretched), pauseMillis, TimeUnit.MILLISECONDS);
    }

    private static void tick(TickListener one) {
        try {
            one.onTick(System.nanoTime());
        } catch (RuntimeException e) {
            LOG.error("a tick failed", e);
        }
    }

    ScheduledExecutorService thread() {
        return thread;
    }

    /** Blocks the clock thread until the latch opens. */
    void hold(CountDownLatch until) {
        EventLoops.hold(thread, until);
    }

    @Override
    public void close() {
        DaemonThreads.stop(thread, LOG);
    }
}
