package io.lockstep.jepsen.recipe;

import io.lockstep.jepsen.check.ChartInterval;
import java.util.Locale;

/**
 * One party's passage through a barrier. Times are {@link System#nanoTime}, or {@link #NEVER} for a step that did not
 * happen.
 *
 * @param party the party's number; its visits never overlap
 * @param enterNanos when the party called {@code enter}
 * @param enteredNanos when {@code enter} returned
 * @param aliveNanos the last time inside the barrier at which the party was sure that its lease was alive; before
 *     {@code enteredNanos} if there was none
 * @param leaveNanos when the party called {@code leave}
 * @param leftNanos when {@code leave} returned
 * @param goneNanos when the party's lease had certainly ended
 */
record BarrierVisit(
        int party,
        long enterNanos,
        long enteredNanos,
        long aliveNanos,
        long leaveNanos,
        long leftNanos,
        long goneNanos) {
    static final long NEVER = Long.MAX_VALUE;

    boolean hasEntered() {
        return enteredNanos != NEVER;
    }

    boolean hasLeft() {
        return leftNanos != NEVER;
    }

    /** Returns the time after which this visit cannot affect the other parties. */
    long endNanos() {
        return Math.min(leftNanos, goneNanos);
    }

    /** Returns whether the barrier may count this party, at this time, as arrived and not yet leaving. */
    boolean mayCountAt(long nanos) {
        return enterNanos <= nanos && nanos <= (hasLeft() ? leaveNanos : goneNanos);
    }

    ChartInterval picture() {
        return new ChartInterval("party " + party, hasEntered() ? "entered" : "gave up", enterNanos, endNanos());
    }

    /** Describes the visit, with times in seconds since the call of {@code enter}. */
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "party %d entered after %s, called leave after %s, had left after %s",
                party,
                after(enteredNanos),
                after(leaveNanos),
                after(leftNanos));
    }

    private String after(long nanos) {
        return nanos == NEVER ? "never" : String.format(Locale.ROOT, "%.3f s", (nanos - enterNanos) / 1e9);
    }
}
