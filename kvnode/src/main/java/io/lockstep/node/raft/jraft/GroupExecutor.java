package io.lockstep.node.raft.jraft;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.lockstep.node.base.loops.DaemonThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Runs the background tasks of a JRaft group. Most importantly, these tasks wake the replicators, which are JRaft's
 * objects that each send the log to one follower. The executor's threads exit when they are idle.
 *
 * <p>The queue is unbounded on purpose. If the executor rejected even one task while JRaft wakes its replicators, the
 * RejectedExecutionException would leave a gap in the leader's log (JRaft #1271). The queue still can't grow without
 * limit: its length is bounded by the number of wake-ups, and that number is bounded by the limits of the log.
 */
public final class GroupExecutor extends ThreadPoolExecutor {
    private static final int THREADS = 32;
    private static final long IDLE_SECONDS = 60;

    /** The tasks that the current thread will run itself; null outside {@link #runWithInlineTasks}. */
    private static final ThreadLocal<@Nullable List<Runnable>> KEPT = new ThreadLocal<>();

    public GroupExecutor(String groupId) {
        super(THREADS, THREADS, IDLE_SECONDS, SECONDS, new LinkedBlockingQueue<>(), new DaemonThreads(groupId + "-"));
        allowCoreThreadTimeOut(true);
    }

    /** JRaft never releases this executor, so it can't be shut down. Without nodes, its idle threads end at once. */
    void setHasNodes(boolean hasNodes) {
        setKeepAliveTime(hasNodes ? SECONDS.toNanos(IDLE_SECONDS) : 1, NANOSECONDS);
    }

    /**
     * Calls JRaft, and then runs the tasks that it has submitted meanwhile, on this thread. They can't run at once,
     * because JRaft holds its lock.
     */
    static void runWithInlineTasks(Runnable call) {
        List<Runnable> tasks = new ArrayList<>();
        KEPT.set(tasks);
        try {
            call.run();
        } finally {
            KEPT.set(null);
            tasks.forEach(Runnable::run);
        }
    }

    @Override
    public void execute(Runnable task) {
        List<Runnable> kept = KEPT.get();
        if (kept == null) {
            super.execute(task);
        } else {
            kept.add(task);
        }
    }
}
