package io.lockstep.node.raft;

import io.lockstep.node.raft.latency.LatencyMonitor;
import io.lockstep.node.raft.transport.PeerTransport;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Chooses the member to which a leader hands over. A new leader answers nothing until it has applied its log. Any thread may call. */
record Successors(GroupContext context, PeerTransport transport, LatencyMonitor latencies) {
    /** A member that has run for this long has compiled its hottest code. */
    private static final long SETTLED_SECONDS = 30;

    /** Members that have started together should count as equally old. */
    private static final long AGE_STEP_SECONDS = 3;

    /**
     * @param keepsUp it has all but the newest entries
     * @param canLead it reports that it is healthy, and has applied its log
     */
    record Candidate(boolean keepsUp, boolean canLead, boolean hasCpu, long connectedSeconds, long matchedIndex) {}

    /** The best candidate is the greatest. */
    static final Comparator<Candidate> FITNESS = Comparator.comparing(Candidate::keepsUp)
            .thenComparing(Candidate::canLead)
            .thenComparing(Candidate::hasCpu)
            .thenComparingLong(candidate -> Math.min(candidate.connectedSeconds(), SETTLED_SECONDS) / AGE_STEP_SECONDS)
            .thenComparingLong(Candidate::matchedIndex);

    /** Returns the best of these voters that is reachable. */
    Optional<PeerMember> bestOf(Collection<Long> voterIds) {
        return voterIds.stream()
                .filter(transport::isUsable)
                .max(byFitness())
                .flatMap(context.view().members()::find);
    }

    Comparator<Long> byFitness() {
        return Comparator.comparing(this::candidate, FITNESS);
    }

    private Candidate candidate(long id) {
        long recentNanos =
                System.nanoTime() - context.config().electionTimeout().toNanos() / 4;
        boolean keepsUp = transport.matchedIndex(id) >= context.state().appliedIndex()
                || transport
                        .progress(id)
                        .filter(progress -> progress.hasAllCommittedAt(recentNanos))
                        .isPresent();
        return new Candidate(
                keepsUp,
                latencies.canLead(id),
                !transport.cpu().isShort(id),
                TimeUnit.NANOSECONDS.toSeconds(transport.connectedNanos(id)),
                transport.matchedIndex(id));
    }
}
