package io.lockstep.jepsen.recipe;

import io.lockstep.client.ClientException;
import io.lockstep.jepsen.history.Outcome;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * One call of a counter. Times are {@link System#nanoTime}.
 *
 * @param amount the positive amount that was added, or 0 for a read
 * @param total the total that the call returned
 */
public record CounterCall(long amount, long sentNanos, long answeredNanos, Outcome outcome, long total) {
    /** Makes a call that returns the total, and records its outcome. */
    public static CounterCall of(int amount, LongSupplier call) {
        long sentNanos = System.nanoTime();
        try {
            long total = call.getAsLong();
            return new CounterCall(amount, sentNanos, System.nanoTime(), Outcome.OK, total);
        } catch (ClientException e) {
            return new CounterCall(amount, sentNanos, System.nanoTime(), RecipeUserContext.outcomeOf(e), 0);
        }
    }

    /** Returns the counter's value just before this addition. */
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
