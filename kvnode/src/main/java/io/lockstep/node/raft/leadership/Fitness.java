package io.lockstep.node.raft.leadership;

import java.util.Comparator;

/**
 * Describes how suitable a voter is as the next leader. An important criterion is whether the voter is up to date,
 * because a new leader answers no requests until it has applied its whole log.
 *
 * @param keepsUp whether the voter responds to heartbeats, and has all entries except perhaps the newest ones
 * @param canLead whether the voter reported, in the last round of latency measurements, that it is healthy and has
 *     applied its log
 */
record Fitness(boolean keepsUp, boolean canLead, boolean hasCpu, long connectedSeconds, long matchedIndex) {
    /** After a member has run for this long, the JVM has compiled its most frequently used code. */
    private static final long SETTLED_SECONDS = 30;
    /** Ages are compared in steps of this size, so that members that started together are treated as equally old. */
    private static final long AGE_STEP_SECONDS = 3;

    /** Orders voters from the least suitable successor to the most suitable. */
    static final Comparator<Fitness> ORDER = Comparator.comparing(Fitness::keepsUp)
            .thenComparing(Fitness::canLead)
            .thenComparing(Fitness::hasCpu)
            .thenComparingLong(fitness -> Math.min(fitness.connectedSeconds(), SETTLED_SECONDS) / AGE_STEP_SECONDS)
            .thenComparingLong(Fitness::matchedIndex);
}
