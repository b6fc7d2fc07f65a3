package io.lockstep.node.raft.leadership;

import java.util.Comparator;

/**
 * How good a successor a voter would be. A new leader answers nothing until it has applied its log.
 *
 * @param keepsUp it answers heartbeats, and has all but the newest entries
 * @param canLead it reported in the last round of latencies that it is healthy, and has applied its log
 */
record Fitness(boolean keepsUp, boolean canLead, boolean hasCpu, long connectedSeconds, long matchedIndex) {
    /** A member that has run for this long has compiled its hottest code. */
    private static final long SETTLED_SECONDS = 30;
    /** Members that have started together should count as equally old. */
    private static final long AGE_STEP_SECONDS = 3;

    /** The best successor is the greatest. */
    static final Comparator<Fitness> ORDER = Comparator.comparing(Fitness::keepsUp)
            .thenComparing(Fitness::canLead)
            .thenComparing(Fitness::hasCpu)
            .thenComparingLong(fitness -> Math.min(fitness.connectedSeconds(), SETTLED_SECONDS) / AGE_STEP_SECONDS)
            .thenComparingLong(Fitness::matchedIndex);
}
