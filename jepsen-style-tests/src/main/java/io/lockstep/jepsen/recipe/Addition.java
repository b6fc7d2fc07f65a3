package io.lockstep.jepsen.recipe;

import io.lockstep.client.ClientException;
import io.lockstep.jepsen.history.Outcome;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * A call of a counter. Times are of the harness's monotonic clock.
 *
 * @param amount above 0; 0: it only read the counter
 * @param total what the counter answered
 */
public record Addition(long amount, long sentNanos, long answeredNanos, Outcome outcome, long total) {
    /** Makes a call that returns the total. */
    public static Addition of(int amount, LongSupplier call) {
        long sentNanos = System.nanoTime();
        try {
            long total = call.getAsLong();
            return new Addition(amount, sentNanos, System.nanoTime(), Outcome.OK, total);
        } catch (ClientException e) {
            return new Addition(amount, sentNanos, System.nanoTime(), Workplace.outcomeOf(e), 0);
        }
    }

    /** Of an addition: what the counter showed just before it. */
    long before() {
        return total - amount;
    }

    @Override
    public String toString() {
        return outcome == Outcome.OK
                ? String.format(Locale.ROOT, "+%d made it %d", amount, total)
                : String.format(Locale.ROOT, "+%d ended as %s", amount, outcome);
    }
}
