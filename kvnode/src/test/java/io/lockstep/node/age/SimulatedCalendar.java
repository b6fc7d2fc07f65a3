package io.lockstep.node.age;

import io.lockstep.node.base.clock.MaintenanceClock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The time of upkeep of all nodes in a test: real time, plus the hours that the test has skipped. */
final class SimulatedCalendar {
    /** Advanced by the test's thread, read by the nodes' threads. */
    private final AtomicLong skippedHours = new AtomicLong();

    void skip(int hours) {
        skippedHours.addAndGet(hours);
    }

    /** @param jobs collects what the test must run after each skip */
    MaintenanceClock clock(List<Runnable> jobs) {
        return new MaintenanceClock() {
            @Override
            public long nanoTime() {
                return System.nanoTime() + TimeUnit.HOURS.toNanos(skippedHours.get());
            }

            @Override
            public long wallMillis() {
                return System.currentTimeMillis() + TimeUnit.HOURS.toMillis(skippedHours.get());
            }

            @Override
            public void onAdvance(Runnable catchUp) {
                jobs.add(catchUp);
            }
        };
    }
}
