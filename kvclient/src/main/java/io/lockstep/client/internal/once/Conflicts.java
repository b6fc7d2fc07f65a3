package io.lockstep.client.internal.once;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * What a client does after another one has changed a key first. It pauses for a random time. The pauses grow with each conflict, and
 * with the time that an attempt takes, so that few of many clients try at the same time.
 *
 * <p>Pauses alone would be unfair: the winner starts its next update at once, while the losers wait longer and longer. So a loser tries
 * twice after each pause, the second time with the value that the conflict has shown. That takes one round trip, and the winner's next
 * update takes two.
 */
final class Conflicts {
    /** An update gives up after this many. Contention does not get near it, but a function that writes its own key does. */
    static final int MAX = 1000;

    private static final int MAX_DOUBLINGS = 5;
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private Conflicts() {}

    /** @param conflicts how many there were in a row, from 1 */
    static long pauseNanos(int conflicts, long attemptNanos) {
        long longest = Math.min(attemptNanos << Math.min(conflicts, MAX_DOUBLINGS), LONGEST_PAUSE_NANOS);
        return ThreadLocalRandom.current().nextLong(longest + 1);
    }

    static boolean skipsPause(int conflicts) {
        return conflicts % 2 == 0;
    }
}
