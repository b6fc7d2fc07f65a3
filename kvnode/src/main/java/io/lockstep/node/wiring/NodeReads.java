package io.lockstep.node.wiring;

import io.lockstep.node.read.BoundProbe;
import io.lockstep.node.read.ReadGate;
import io.lockstep.node.read.StalenessBound;
import io.lockstep.node.rpc.Staleness;
import io.lockstep.node.site.role.LeadCheck;
import java.util.concurrent.CompletableFuture;

/** Adapts the read gate and the staleness bound to the client port's interfaces. */
record NodeReads(ReadGate gate, StalenessBound bound, BoundProbe probe, LeadCheck lead)
        implements io.lockstep.node.rpc.ReadGate, Staleness {
    @Override
    public CompletableFuture<?> await(long deadlineNanos) {
        return lead.read(gate.await(deadlineNanos));
    }

    @Override
    public CompletableFuture<?> awaitCluster(long deadlineNanos) {
        return gate.awaitCluster(deadlineNanos);
    }

    @Override
    public CompletableFuture<?> awaitRevision(long revision, long deadlineNanos) {
        return gate.awaitRevision(revision, deadlineNanos);
    }

    @Override
    public Proof newest() {
        StalenessBound.Mark proven = bound.proven();
        return proven == null ? () -> UNPROVEN : proven::ageMillis;
    }

    @Override
    public void asked() {
        probe.asked();
    }
}
