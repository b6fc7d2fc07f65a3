package io.lockstep.node.base.position;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of looking up a time in a log.
 *
 * @param candidates in the log's order, and at least one. If there are very many, only the first ones and the last
 * @param passedOver the first stamp that lies in the reader's future, which the reader should mention; null if none
 * does
 */
public record TimeLookupResult(
        Verdict verdict,
        List<Candidate> candidates,
        @Nullable Stamped passedOver) {
    public enum Verdict {
        /** There is one candidate. */
        CERTAIN,
        /** Two leaders' clocks differed, but only by the usual skew. Use the first candidate, and report that. */
        EARLIEST,
        /**
         * A clock was wrong. The true position is a candidate, or lies between two. Refuse the lookup, and list them.
         */
        AMBIGUOUS
    }

    /** A position in a log, such as a revision, and its stamp. */
    public record Stamped(long place, long millis) {}

    /**
     * The point between two neighbours in the log.
     *
     * @param last the newest change that belongs to the time; null if the time is before the log's start
     * @param next the change after it; null at the log's end
     */
    public record Candidate(
            @Nullable Stamped last, @Nullable Stamped next) {}

    /** Returns the candidate to use, unless the verdict is {@link Verdict#AMBIGUOUS}. */
    public Candidate first() {
        return candidates.get(0);
    }
}
