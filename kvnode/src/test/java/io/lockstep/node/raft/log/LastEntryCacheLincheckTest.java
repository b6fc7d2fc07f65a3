package io.lockstep.node.raft.log;

import static io.lockstep.node.Interleavings.explore;
import static io.lockstep.node.Interleavings.inParallel;
import static io.lockstep.node.Interleavings.require;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** JRaft's log thread appends and cuts, while its replication threads look entries up. */
@Tag("full")
@Tag("lincheck")
class LastEntryCacheLincheckTest {
    static LogEntry entry(long index, long term) {
        LogEntry entry = new LogEntry();
        entry.setId(new LogId(index, term));
        return entry;
    }

    @Test
    void entryOfThePreviousAppend_isFoundDuringTheNext() {
        explore(() -> {
            LastEntryCache cache = new LastEntryCache();
            cache.add(entry(1, 1));
            cache.add(entry(2, 1));
            return inParallel(
                    () -> require(cache.find(2) != null, "a recent entry is missing"), () -> cache.add(entry(3, 1)));
        });
    }

    @Test
    void entryThatWasCut_isNotFoundAfterItsReplacement() {
        explore(() -> {
            LastEntryCache cache = new LastEntryCache();
            cache.add(entry(1, 1));
            cache.add(entry(2, 1));
            return inParallel(
                            () -> {
                                long first = termOfSecondEntry(cache);
                                require(first != 2 || termOfSecondEntry(cache) == 2, "a cut entry is back");
                            },
                            () -> {
                                cache.clear();
                                cache.add(entry(2, 2));
                            })
                    .then(() -> require(
                            cache.find(1) == null && termOfSecondEntry(cache) == 2, "a cut entry is still there"));
        });
    }

    private static long termOfSecondEntry(LastEntryCache cache) {
        LogEntry found = cache.find(2);
        require(found == null || found.getId().getIndex() == 2, "an entry with another index");
        return found == null ? 0 : found.getId().getTerm();
    }
}
