package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.ProblemList;
import java.util.List;
import java.util.function.LongConsumer;

/** Takes the fault of one step through its phases, and keeps what its record needs. Only the nemesis thread calls it. */
final class Injection {
    private final Cluster cluster;
    private final FaultSchedule.Step step;
    private final LongConsumer onEdge;
    private List<Integer> nodes = List.of();
    private Fault fault = Fault.NOTHING;
    private ProblemList problems = ProblemList.NONE;
    private ProblemList outage = ProblemList.NONE;
    private long beganNanos;
    private long endedNanos;

    /**
     * Chooses the nodes and creates the fault. If that fails, the phases do nothing, and the record has the reason.
     *
     * @param onEdge receives the time just after the fault has begun, and again just before it is undone
     */
    Injection(Cluster cluster, FaultSchedule.Step step, LongConsumer onEdge) {
        this.cluster = cluster;
        this.step = step;
        this.onEdge = onEdge;
        try {
            List<Integer> targets = step.kind().target().nodes(cluster, step.pick());
            fault = step.kind().on(cluster, targets, step.pick());
            nodes = targets;
        } catch (RuntimeException e) {
            problems = ProblemList.of(String.valueOf(e.getMessage()));
        }
    }

    FaultKind kind() {
        return step.kind();
    }

    Fault fault() {
        return fault;
    }

    /** Returns false if the fault has nothing to hit in this program. */
    boolean isApplicable() {
        return fault != Fault.NOTHING || !problems.isEmpty();
    }

    void begin() {
        beganNanos = System.nanoTime();
        problems = problems.and(Fault.attempt(fault::begin));
        if (!kind().group().isOfSites()) {
            beganNanos = System.nanoTime(); // a site fault takes effect before begin() returns
        }
        if (problems.isEmpty() && fault instanceof AimedFault aimed) {
            beganNanos = aimed.hitNanos();
        }
        onEdge.accept(beganNanos);
    }

    /** Keeps the fault in effect. Returns whether the cluster had to accept writes meanwhile, and did. */
    boolean sustain() {
        if (fault == Fault.NOTHING) {
            return false;
        }
        problems = problems.and(Fault.attempt(() -> fault.sustain(step.lastingMillis())));
        if (kind().leavesQuorum()) {
            outage = cluster.health().awaitWritesOfMajority(Nemesis.RECOVERY, kind().writeTimeout());
        }
        return kind().leavesQuorum() && outage.isEmpty();
    }

    /** Undoes the fault even after a failed {@link #begin}, which may have done half of it. */
    void end() {
        endedNanos = System.nanoTime();
        onEdge.accept(endedNanos);
        problems = problems.and(Fault.attempt(fault::end));
    }

    long beganNanos() {
        return beganNanos;
    }

    long endedNanos() {
        return endedNanos;
    }

    FaultRecord record(long recoveryMillis) {
        boolean effective = problems.isEmpty();
        List<Integer> hit = nodes;
        String names = Nemesis.names(nodes);
        if (effective && fault instanceof AimedFault aimed) {
            hit = aimed.copies();
            names = "copy " + hit.get(0);
        }
        String detail = effective ? names + fault.detail() : problems.describe();
        return new FaultRecord(
                kind(), hit, beganNanos, endedNanos, recoveryMillis, effective, detail, outage.describe());
    }
}
