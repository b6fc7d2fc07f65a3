package io.lockstep.node.boot.wiring;

import io.lockstep.node.config.NodeConfig;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Keeps clients away from a new or restarted member until it has caught up. Otherwise they would move from members that
 * answer at once to one that makes them wait. The client port stays closed at first. After that, it answers only
 * probes, for as long as {@link CatchUpRules} allows. A restarted learner with data serves as usual instead, since its
 * clients ask for stale reads.
 *
 * @param forPeers how long the member tries to reach a peer, in addition to the round trips that this takes
 * @param forPort how long the client port may stay closed
 */
public record StartupCatchUpWait(Duration forPeers, Duration forPort) {
    public static final StartupCatchUpWait OF_A_PROCESS =
            new StartupCatchUpWait(Duration.ofMillis(500), Duration.ofSeconds(5));
    public static final StartupCatchUpWait NONE = new StartupCatchUpWait(Duration.ZERO, Duration.ZERO);

    /** Those of TCP, TLS, HTTP/2 and the peers' handshake. Each takes a heartbeat interval at most. */
    private static final int ROUND_TRIPS = 5;

    /** Returns when the client port may open. The result completes when it may take calls. */
    CompletableFuture<Void> await(StartupContext context, StorageStage storage, ReplicationStage replication) {
        boolean isEmpty = storage.state.appliedIndex() == 0;
        boolean isLearnerWithData = replication.groupHandle.isLearner() && !isEmpty;
        // Founders bootstrap together, so one that knows no term has missed nothing.
        boolean bootstraps = storage.identity.address().incarnation() == 0 && replication.group.durableTerm() == 0;
        if (equals(NONE)
                || (isEmpty && bootstraps)
                || storage.identity.firstMembers().size() == 1) {
            return CompletableFuture.completedFuture(null);
        }
        NodeConfig config = context.config();
        Duration connectTimeout = forPeers.plus(config.heartbeatInterval().multipliedBy(ROUND_TRIPS));
        CatchUpRules rules = new CatchUpRules(connectTimeout, config.electionTimeout(), System.nanoTime());
        CompletableFuture<Void> ended = context.parts()
                .opened(new CatchUpMonitor(storage, replication, rules))
                .start();
        ended.copy()
                .completeOnTimeout(null, forPort.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        return isLearnerWithData ? CompletableFuture.completedFuture(null) : ended;
    }
}
