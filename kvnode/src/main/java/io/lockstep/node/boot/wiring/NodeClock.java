package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.loops.EventLoops;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The clock thread, which ticks every 20 ms for all parts of the node that have deadlines. An idle node ticks more slowly. */
final class NodeClock implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeClock.class);
    private static final long TICK_MILLIS = 20;
    private static final long IDLE_TICK_MILLIS = 100;

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(task -> DaemonThreads.newThread(task, "lockstep-clock"));

    interface Ticked {
        /** @param nowNanos the current value of {@link System#nanoTime} */
        void onTick(long nowNanos);
    }

    void start(List<Ticked> all, Idleness idleness) {
        thread.execute(() -> tickAll(all, idleness));
    }

    /** Runs an extra tick, and waits for it. */
    void tickNow(List<Ticked> all) {
        CompletableFuture.runAsync(() -> all.forEach(NodeClock::tick), thread).join();
    }

    private void tickAll(List<Ticked> all, Idleness idleness) {
        all.forEach(NodeClock::tick);
        long pauseMillis = idleness.isIdle(System.nanoTime()) ? IDLE_TICK_MILLIS : TICK_MILLIS;
        var unused = thread.schedule(() -> tickAll(all, idleness), pauseMillis, TimeUnit.MILLISECONDS);
    }

    private static void tick(Ticked one) {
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
