package io.lockstep.node.raft.log;

import static io.lockstep.node.Interleavings.explore;
import static io.lockstep.node.Interleavings.inParallel;
import static io.lockstep.node.Interleavings.require;
import static io.lockstep.node.raft.log.LastEntryCacheLincheckTest.entry;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The apply thread waits, while JRaft's log thread writes and a third thread may stop the log. */
@Tag("full")
@Tag("lincheck")
class DurableIndexTrackerLincheckTest {
    @Test
    void applyThread_wakesUpForItsEntry() {
        explore(() -> {
            DurableIndexTracker tracker = new DurableIndexTracker(0, index -> 0);
            return inParallel(() -> require(tracker.await(2, 1), "a durable entry is refused"), () -> {
                tracker.append(List.of(entry(1, 1)));
                tracker.append(List.of(entry(2, 1)));
            });
        });
    }

    @Test
    void applyThread_wakesUpWhenTheLogStops() {
        explore(() -> {
            DurableIndexTracker tracker = new DurableIndexTracker(0, index -> 0);
            return inParallel(
                    () -> require(!tracker.await(2, 1), "a missing entry counts as durable"),
                    () -> tracker.append(List.of(entry(1, 1))),
                    tracker::stop);
        });
    }

    /** The old entry was written before the log was opened, so the tracker reads its term from the file. */
    @Test
    void entryThatReplacesAnOldOne_isNotDurableBeforeItsSync() {
        explore(() -> {
            AtomicLong termInFile = new AtomicLong(1);
            AtomicBoolean synced = new AtomicBoolean();
            DurableIndexTracker tracker = new DurableIndexTracker(1, index -> termInFile.get());
            return inParallel(() -> require(tracker.await(1, 2) && synced.get(), "applied before the sync"), () -> {
                tracker.cutAfter(0);
                termInFile.set(2);
                synced.set(true);
                tracker.append(List.of(entry(1, 2)));
            });
        });
    }
}
