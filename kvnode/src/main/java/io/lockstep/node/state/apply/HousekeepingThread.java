package io.lockstep.node.state.apply;

import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.base.loops.DaemonThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A daemon thread that runs background work for the replicated state; see {@code StateHousekeeping}. */
final class HousekeepingThread implements Executor, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HousekeepingThread.class);
    private static final long TICK_MILLIS = 500;

    private final ScheduledThreadPoolExecutor executor;

    HousekeepingThread(String name) {
        executor = new ScheduledThreadPoolExecutor(1, task -> DaemonThreads.newThread(task, name));
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    void drive(Runnable tick, MaintenanceClock clock) {
        executor.scheduleWithFixedDelay(guarded(tick), TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        clock.onAdvance(() -> CompletableFuture.runAsync(tick, executor)
                .thenRunAsync(() -> {}, executor) // after the tasks that the tick has queued
                .join());
    }

    @Override
    public void execute(Runnable task) {
        try {
            executor.execute(guarded(task));
        } catch (RejectedExecutionException closing) {
            log.debug("a housekeeping task came after the thread was closed");
        }
    }

    private static Runnable guarded(Runnable task) {
        return DaemonThreads.loggingFailure(
                log, "housekeeping of the state failed; the next flush or compaction will try again", task);
    }

    @Override
    public void close() {
        DaemonThreads.finish(executor, log);
    }
}
