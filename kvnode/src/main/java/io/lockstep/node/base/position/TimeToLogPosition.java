package io.lockstep.node.base.position;

import io.lockstep.node.base.position.TimeLookupResult.Candidate;
import io.lockstep.node.base.position.TimeLookupResult.Stamped;
import io.lockstep.node.base.position.TimeLookupResult.Verdict;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the position that a log had reached at a time. The caller passes in the log's stamps in order, and then asks
 * for the result.
 *
 * <p><b>Problem.</b> Stamps come from the leaders' clocks, and need not be monotonic (ADR 0023). After a wrong clock
 * they cross a time more than once, or jump over it.
 *
 * <p><b>Rule.</b> Each point where the stamps cross the time upwards is a candidate. The log's start counts as before
 * the time, and its end as after it. Stamps in the reader's future are wrong, and never count as a crossing.
 *
 * <p>A single candidate is still in doubt if a stamp next to it is wrong, or is contradicted by another. These stamps
 * cross 12:02 only once, but the changes of 11:00 and 11:04 were probably made at 12:00 and 12:04. So both ends of the
 * doubtful part are candidates:
 *
 * <pre>11:59 12:00 | 11:00 11:04 | 12:05</pre>
 *
 * <p>A wrong clock that no stamp contradicts can't be noticed. The result is then right by that clock.
 */
public final class TimeToLogPosition {
    /** How much the clocks of two leaders may differ without either being wrong. */
    public static final long USUAL_DIFFERENCE_MILLIS = 2_000;

    /** A stamp that is further ahead of the reader's clock is wrong. */
    public static final long FUTURE_MILLIS = 300_000;

    static final int MAX_CANDIDATES = 10;

    private final long millis;
    private final long horizonMillis;
    private final Deque<Candidate> candidates = new ArrayDeque<>();

    private @Nullable Stamped previous;
    private @Nullable Stamped passedOver;
    private boolean isAmbiguous;

    /** Whether the last credible stamp is after the time. */
    private boolean isPast;

    private long highestMillis;

    /** The stamp with which the log last passed the time, or a later one that contradicts it. */
    private long passingMillis;

    /**
     * The start of the current stretch of doubtful stamps: those that are wrong, missing or far below an earlier one.
     * Null if the last stamp was not doubtful.
     */
    private @Nullable Candidate doubtfulFrom;

    /** @param nowMillis the reader's clock. It is ignored if the requested time lies in the reader's future */
    public TimeToLogPosition(long millis, long nowMillis) {
        this.millis = millis;
        this.horizonMillis = isFuture(millis, nowMillis) ? Long.MAX_VALUE : nowMillis + FUTURE_MILLIS;
    }

    public static boolean isFuture(long stampMillis, long nowMillis) {
        return stampMillis - FUTURE_MILLIS > nowMillis;
    }

    /**
     * Accepts the next position of the log.
     *
     * @param stampMillis 0 if the position has no stamp. Before the first stamp that counts as early, and after it as
     *     unknown
     */
    public void see(long place, long stampMillis) {
        Stamped stamped = new Stamped(place, stampMillis);
        Candidate here = new Candidate(previous, stamped);
        previous = stamped;
        if (stampMillis > horizonMillis) {
            passedOver = passedOver == null ? stamped : passedOver;
            doubt(here);
        } else if (stampMillis == 0 && highestMillis > 0) {
            doubt(here);
        } else {
            seeCredible(here, stampMillis);
        }
    }

    /**
     * Accepts the next positions, both ends included, whose stamps never decrease. A binary search reads only a few of
     * them.
     */
    public void seeRising(long first, long last, LongUnaryOperator stampAt) {
        LongStream edges = LongStream.of(0, millis, horizonMillis, highestMillis - USUAL_DIFFERENCE_MILLIS - 1)
                .map(limit -> firstAfter(limit, first, last, stampAt))
                .flatMap(place -> LongStream.of(place - 1, place));
        LongStream.concat(LongStream.of(first, last), edges)
                .filter(place -> place >= first && place <= last)
                .sorted()
                .distinct()
                .forEachOrdered(place -> see(place, stampAt.applyAsLong(place)));
    }

    private static long firstAfter(long limitMillis, long first, long last, LongUnaryOperator stampAt) {
        if (first > last || stampAt.applyAsLong(first) > limitMillis || stampAt.applyAsLong(last) <= limitMillis) {
            return first;
        }
        long early = first;
        long late = last;
        while (late - early > 1) {
            long middle = early + (late - early) / 2;
            if (stampAt.applyAsLong(middle) <= limitMillis) {
                early = middle;
            } else {
                late = middle;
            }
        }
        return late;
    }

    private void seeCredible(Candidate here, long stampMillis) {
        boolean hasFallen = stampMillis < highestMillis - USUAL_DIFFERENCE_MILLIS;
        if (stampMillis <= millis) {
            isAmbiguous |= hasFallen && !candidates.isEmpty();
        } else if (!isPast) {
            pass(here);
            passingMillis = stampMillis;
        } else if (stampMillis < passingMillis - USUAL_DIFFERENCE_MILLIS) {
            isAmbiguous = true;
            add(here);
            passingMillis = stampMillis;
        }
        isPast = stampMillis > millis;
        highestMillis = Math.max(highestMillis, stampMillis);
        if (hasFallen) {
            doubt(here);
        } else {
            doubtfulFrom = null;
        }
    }

    private void doubt(Candidate here) {
        doubtfulFrom = doubtfulFrom == null ? here : doubtfulFrom;
    }

    private void pass(Candidate here) {
        if (doubtfulFrom != null) {
            isAmbiguous = true;
            if (candidates.isEmpty()) {
                add(doubtfulFrom);
            }
        }
        add(here);
    }

    private void add(Candidate candidate) {
        if (candidates.size() == MAX_CANDIDATES) {
            candidates.pollLast();
        }
        candidates.add(candidate);
    }

    /** Treats the last position as the end of the log, and returns the result. */
    public TimeLookupResult result() {
        if (!isPast) {
            pass(new Candidate(previous, null));
            isPast = true;
        }
        Verdict verdict = isAmbiguous ? Verdict.AMBIGUOUS : candidates.size() > 1 ? Verdict.EARLIEST : Verdict.CERTAIN;
        return new TimeLookupResult(verdict, List.copyOf(candidates), passedOver);
    }
}
