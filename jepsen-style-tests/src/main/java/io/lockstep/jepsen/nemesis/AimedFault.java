package io.lockstep.jepsen.nemesis;

import java.time.Duration;
import java.util.List;

/** A fault that chooses a copy of the user's program while it begins. */
interface AimedFault extends Fault {
    /** Returns when the copy was hit, which is before {@link #begin} returns. */
    long hitNanos();

    /** Returns what is left of a time that began with the hit. An inner fault may have used some or all of it. */
    default Duration leftOf(Duration sinceHit) {
        return Duration.ofNanos(Math.max(0, hitNanos() + sinceHit.toNanos() - System.nanoTime()));
    }

    /** Returns the number of the copy that was hit, if any. */
    List<Integer> copies();
}
