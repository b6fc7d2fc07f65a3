package io.lockstep.node.boot.wiring;

import io.lockstep.node.base.clock.Deadlines;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.writer.DeduplicationExpiry;
import io.lockstep.proto.log.Command;
import java.util.concurrent.TimeUnit;

/**
 * Makes the leader expire idle writers from the deduplication table, and exports the table's metrics. Runs on the clock
 * thread.
 */
final class DeduplicationExpiryTask {
    private static final long PROPOSAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ReplicatedState state;
    private final ReplicationStage replication;
    private final DeduplicationExpiry expiry = new DeduplicationExpiry();

    DeduplicationExpiryTask(ReplicatedState state, ReplicationStage replication) {
        this.state = state;
        this.replication = replication;
    }

    void onTick(long nowNanos) {
        long upTo = expiry.due(state.deduplication(), nowNanos);
        if (upTo > 0 && replication.leads()) {
            // If this fails, the next expiry includes these writers.
            replication.proposer.propose(
                    Command.newBuilder().setByCluster(true).setForgetWriters(upTo), Deadlines.after(PROPOSAL_NANOS));
        }
    }

    void register(CallbackMetrics metrics) {
        metrics.gauge(
                "lockstep_writers",
                "Clients whose newest numbered writes the cluster remembers.",
                () -> state.deduplication().writers());
        metrics.counter(
                "lockstep_writers_evicted_total",
                "Writers that were forgotten early, because their table was full.",
                () -> state.deduplication().evicted());
    }
}
