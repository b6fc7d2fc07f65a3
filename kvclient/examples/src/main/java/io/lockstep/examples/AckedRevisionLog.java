package io.lockstep.examples;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Records when each revision was acknowledged, so that the staleness of a read can be checked. Thread-safe. */
final class AckedRevisionLog {
    /** Entries older than this are dropped, except the newest of them. Staler reads are not checked. */
    private static final long KEPT_NANOS = Duration.ofMinutes(1).toNanos();

    private final long start = System.nanoTime();
    /** Revisions by the nanoseconds since the start at which they were acknowledged. Both ascend. */
    private final ConcurrentNavigableMap<Long, Long> revisions = new ConcurrentSkipListMap<>();

    /** Records a write whose response has arrived. */
    synchronized void add(long revision) {
        long now = now();
        Map.Entry<Long, Long> last = revisions.lastEntry();
        if (last == null || last.getValue() < revision) {
            revisions.put(now, revision);
        }
        Long oldestKept = revisions.floorKey(now - KEPT_NANOS);
        if (oldestKept != null) {
            revisions.headMap(oldestKept).clear();
        }
    }

    long now() {
        return System.nanoTime() - start;
    }

    /** Returns the lowest revision that a read may show if it was sent at this time and claims this staleness. */
    long owed(long sentNanos, Duration staleness) {
        Map.Entry<Long, Long> entry = revisions.floorEntry(sentNanos - staleness.toNanos());
        return entry == null ? 0 : entry.getValue();
    }
}
