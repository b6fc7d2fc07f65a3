package io.lockstep.console.cluster;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The schedule that all pollers share. They poll at the same moment, because a member that is polled earlier than the
 * leader would seem to lag.
 */
record PollSchedule(Duration interval) {
    /** Sleeps until the next round starts. */
    void awaitStart() throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(interval.toNanos() - Math.floorMod(System.nanoTime(), interval.toNanos()));
    }

    /** Sleeps until healthy members have had time to answer in the next round. */
    void awaitResponses() throws InterruptedException {
        awaitStart();
        TimeUnit.NANOSECONDS.sleep(interval.toNanos() / 3);
    }
}
