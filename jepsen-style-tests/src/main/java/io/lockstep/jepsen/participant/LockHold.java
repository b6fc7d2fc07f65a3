package io.lockstep.jepsen.participant;

import io.lockstep.jepsen.check.ChartInterval;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * One hold of a lock, from acquisition to release, as its holder saw it. Times are {@link System#nanoTime}.
 *
 * @param lock the lock's name
 * @param token the fencing token: the create revision of the holder's key, which is higher for each later holder
 * @param leaseSentNanos when the holder requested its lease, which it never renews
 * @param acquiredNanos when the holder learned that it had the lock
 * @param releaseSentNanos when the holder began to release the lock
 * @param writes the writes that the holder made under the lock
 */
record LockHold(
        String lock, long token, long leaseSentNanos, long acquiredNanos, long releaseSentNanos, List<Write> writes) {
    static final long TTL_SECONDS = 3;

    LockHold {
        writes = List.copyOf(writes);
    }

    /** Describes the hold, with times in seconds since the lease was requested. */
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "holder %d of %s, from %.3f to %.3f s, with %s",
                token,
                lock,
                (acquiredNanos - leaseSentNanos) / 1e9,
                (releaseSentNanos - leaseSentNanos) / 1e9,
                writes);
    }

    List<ChartInterval> picture(CheckerTolerances tolerances) {
        return List.of(
                new ChartInterval("lease of " + token, "lasts", leaseSentNanos, leaseEndNanos(tolerances)),
                new ChartInterval("holder " + token, "has " + lock, acquiredNanos, releaseSentNanos));
    }

    /** The outcome of a write that only the holder of the lock may make. */
    enum Outcome {
        DONE,
        /** The writer no longer held the lock. */
        REFUSED,
        UNKNOWN
    }

    record Write(String value, Outcome outcome) {}

    /** Returns the earliest time at which the holder's lease may end. */
    long leaseEndNanos(CheckerTolerances tolerances) {
        return leaseSentNanos + tolerances.shortest(TimeUnit.SECONDS.toNanos(TTL_SECONDS));
    }

    /** Returns the time until which this holder certainly had the lock, so that no other client may get it earlier. */
    long exclusiveUntilNanos(CheckerTolerances tolerances) {
        return Math.min(releaseSentNanos, leaseEndNanos(tolerances));
    }
}
