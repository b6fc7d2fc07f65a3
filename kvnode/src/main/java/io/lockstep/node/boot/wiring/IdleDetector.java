package io.lockstep.node.boot.wiring;

import io.lockstep.node.state.apply.ReplicatedState;
import java.util.concurrent.TimeUnit;

/** Detects that nothing waits for the node's timer, which may then tick slowly. Runs on the clock thread. */
final class IdleDetector {
    /** A write is often followed by more work, such as the next step of a membership change. */
    private static final long AFTER_WORK_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ReplicatedState state;
    private final ReplicationStage replication;
    private long appliedIndex;
    private long workedNanos = System.nanoTime();

    IdleDetector(ReplicatedState state, ReplicationStage replication) {
        this.state = state;
        this.replication = replication;
    }

    boolean isIdle(long nowNanos) {
        long applied = state.appliedIndex();
        boolean hasOtherSites = !state.shares().isEmpty()
                || state.site().hasSource()
                || state.site().getStandbysCount() > 0;
        boolean hasCallers = replication.proposer.pendingCalls() > 0
                || replication.ackTracker.waiting() > 0
                || replication.gate.hasWaitingReads()
                || replication.boundRefresher.isWanted(nowNanos);
        if (applied != appliedIndex || hasOtherSites || hasCallers || !replication.groupHandle.hasLeader()) {
            appliedIndex = applied;
            workedNanos = nowNanos;
        }
        return nowNanos - workedNanos >= AFTER_WORK_NANOS;
    }
}
