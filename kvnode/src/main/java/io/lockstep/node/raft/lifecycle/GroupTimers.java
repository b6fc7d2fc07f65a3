package io.lockstep.node.raft.lifecycle;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.PeerMember;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft group's two timer threads. Tasks that are submitted after {@link #close} are dropped.
 *
 * @param watchdog the watchdog thread, which detects stalls. Its tasks must never wait for a disk. They must not wait
 *     for JRaft's lock either, because JRaft holds that lock while it writes a vote to disk
 * @param failover the failover thread, whose tasks may wait for JRaft's lock
 */
public record GroupTimers(ScheduledExecutorService watchdog, ScheduledExecutorService failover)
        implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupTimers.class);

    public static GroupTimers of(PeerMember self) {
        return new GroupTimers(newTimer("raft-stalls-" + self.idText()), newTimer("raft-failover-" + self.idText()));
    }

    private static ScheduledExecutorService newTimer(String name) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
                1, task -> DaemonThreads.newThread(task, name), new ThreadPoolExecutor.DiscardPolicy());
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return timer;
    }

    /** @param failure the line that is logged if the task throws; it is repeated all the same */
    public static void repeat(ScheduledExecutorService timer, long millis, String failure, Runnable task) {
        timer.scheduleWithFixedDelay(
                DaemonThreads.loggingFailure(LOG, failure, task), 0, millis, TimeUnit.MILLISECONDS);
    }

    /** Does not interrupt the failover's thread, which may be writing a vote. */
    @Override
    public void close() {
        watchdog.shutdownNow();
        failover.shutdown();
    }
}
