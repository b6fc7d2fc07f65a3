package io.lockstep.jepsen.check;

import io.lockstep.jepsen.history.Operation;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Measures how stale a response really was: the age, when the request was sent, of the oldest acknowledged write that
 * the response lacks. A response includes all revisions up to its own.
 *
 * <p>All times come from the clients' clock, which is read after an acknowledgement arrives and before a request is
 * sent. So the real staleness may be larger by the network delay, but never smaller.
 */
public final class TrueStaleness {
    /** For each revision, the earliest time at which it or a later revision was acknowledged. */
    private final NavigableMap<Long, Long> acknowledgedNanos = new TreeMap<>();

    /** An acknowledged write with a known revision. Writes with {@code ack=accepted} have none. */
    public record Write(long revision, long acknowledgedNanos) {}

    public TrueStaleness(Stream<Write> writes) {
        List<Write> latestFirst = writes.sorted(
                        Comparator.comparingLong(Write::revision).reversed())
                .toList();
        long first = Long.MAX_VALUE;
        for (Write write : latestFirst) {
            first = Math.min(first, write.acknowledgedNanos());
            acknowledgedNanos.put(write.revision(), first);
        }
    }

    /** Measures against the acknowledged writes of a history. */
    public static TrueStaleness of(List<Operation> history) {
        return new TrueStaleness(history.stream()
                .filter(Operation::changedStore)
                .map(write -> new Write(write.known().revision(), write.returnedNanos())));
    }

    /**
     * Returns the staleness of a response with this revision; 0 if it has every write acknowledged before the request.
     */
    public long nanos(long revision, long sentNanos) {
        Map.Entry<Long, Long> missing = acknowledgedNanos.higherEntry(revision);
        return missing == null ? 0 : Math.max(0, sentNanos - missing.getValue());
    }

    /** Returns the oldest acknowledged revision that a response with this revision lacks, or 0 if it lacks none. */
    long missingFrom(long revision) {
        Long missing = acknowledgedNanos.higherKey(revision);
        return missing == null ? 0 : missing;
    }
}
