package io.lockstep.client.internal.once;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The backoff after another client has changed a key first. The pause is random. It grows with each conflict and with
 * the duration of an attempt, so that only a few of many competing clients try at the same time.
 *
 * <p>Pauses alone would be unfair: the winner starts its next update at once, while the losers wait longer and longer.
 * So a loser tries twice after each pause, the second time with the value that the conflict has returned. That takes
 * one round trip, while the winner's next update takes two.
 */
final class CasConflictBackoff {
    /**
     * An update gives up after this many conflicts. Ordinary contention stays far below this limit, but an update
     * function that writes its own key reaches it.
     */
    static final int MAX = 1000;

    private static final int MAX_DOUBLINGS = 5;
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private CasConflictBackoff() {}

    /**
     * @param conflicts the number of consecutive conflicts, from 1
     */
    static long pauseNanos(int conflicts, long attemptNanos) {
        long longest = Math.min(attemptNanos << Math.min(conflicts, MAX_DOUBLINGS), LONGEST_PAUSE_NANOS);
        return ThreadLocalRandom.current().nextLong(longest + 1);
    }

    static boolean skipsPause(int conflicts) {
        return conflicts % 2 == 0;
    }
}
