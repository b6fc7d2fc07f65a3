package io.lockstep.harness.process;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Sleeps, or polls a condition until a timeout. It is for code that waits for something outside this process. */
public final class Wait {
    private Wait() {}

    /** @throws IllegalStateException if interrupted, which ends a run */
    public static void millis(long millis) {
        try {
            Thread.sleep(Math.max(0, millis));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    /** Tests a condition, at least once, until it holds. Returns false on timeout. */
    public static boolean until(Duration timeout, long pollMillis, BooleanSupplier condition) {
        return poll(timeout, pollMillis, condition::getAsBoolean, holds -> holds);
    }

    /** Repeats an attempt until its result is good, or the time is up. Returns the last result in either case. */
    public static <T> T poll(Duration timeout, long pollMillis, Supplier<T> attempt, Predicate<T> isGood) {
        long deadline = System.nanoTime() + timeout.toNanos();
        T result = attempt.get();
        while (!isGood.test(result) && System.nanoTime() - deadline < 0) {
            millis(pollMillis);
            result = attempt.get();
        }
        return result;
    }
}
