package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.clock.Deadlines;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Delays the client port of a restarted member until it has caught up. Otherwise clients would move from members that
 * answer at once to one that makes them wait for seconds. Both waits are short, because a member must answer stale
 * reads even without a majority. They are longer if it is short of CPU.
 *
 * @param forLeader how long the member waits to hear from a leader
 * @param forLog how long it then waits for the entries that it lacks
 */
public record StartupCatchUpWait(Duration forLeader, Duration forLog) {
    public static final StartupCatchUpWait OF_A_PROCESS =
            new StartupCatchUpWait(Duration.ofMillis(500), Duration.ofSeconds(5));
    public static final StartupCatchUpWait NONE = new StartupCatchUpWait(Duration.ZERO, Duration.ZERO);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    void await(StorageStage storage, ReplicationStage replication) {
        if (equals(NONE)
                || storage.state.appliedIndex() == 0
                || storage.identity.firstMembers().size() == 1) {
            return;
        }
        long beginNanos = System.nanoTime();
        while (!replication.groupAdapter.hasLeader()) {
            if (System.nanoTime() - beginNanos > forLeader.toNanos() + replication.group.timeoutExtensionNanos()) {
                return;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        // The second round covers what was written during the first.
        long waitNanos = forLog.toNanos() + replication.group.timeoutExtensionNanos();
        long deadlineNanos = Deadlines.after(waitNanos);
        replication
                .gate
                .awaitCluster(deadlineNanos)
                .thenCompose(index -> replication.gate.awaitCluster(deadlineNanos))
                .handle((index, failure) -> true)
                .completeOnTimeout(false, waitNanos, TimeUnit.NANOSECONDS)
                .join();
    }
}
