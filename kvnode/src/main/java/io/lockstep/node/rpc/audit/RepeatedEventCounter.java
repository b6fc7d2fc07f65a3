package io.lockstep.node.rpc.audit;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Turns a flood of events into counts. The first event opens a window. Within it, each distinct event is logged once,
 * and its repetitions are reported when the window ends. Events beyond the limit of distinct ones share one count. So
 * a window has at most {@code 2 * maxDistinct + 1} lines, and they account for every event.
 *
 * <p>The lock is shared by the threads that answer calls and the one that ticks. They log after they have released it.
 */
final class RepeatedEventCounter {
    static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String others;
    private final int maxDistinct;
    private final Map<String, Long> repetitions = new LinkedHashMap<>();
    private long openedNanos;
    private boolean closed;

    /** @param others the text for the events beyond the limit */
    RepeatedEventCounter(String others, int maxDistinct) {
        this.others = others;
        this.maxDistinct = maxDistinct;
    }

    /** Returns true if the event must be logged now, and false if it was counted. */
    synchronized boolean add(String event, long nowNanos) {
        if (repetitions.isEmpty()) {
            openedNanos = nowNanos;
        }
        if (closed || (repetitions.size() < maxDistinct && repetitions.putIfAbsent(event, 0L) == null)) {
            return true;
        }
        repetitions.merge(repetitions.containsKey(event) ? event : others, 1L, Long::sum);
        return false;
    }

    /** Returns the lines with the counts if the window is over. */
    synchronized List<String> due(long nowNanos) {
        return repetitions.isEmpty() || nowNanos - openedNanos < WINDOW_NANOS ? List.of() : drain();
    }

    /** Returns the remaining counts. Calls that end later are not counted, since nobody would report them. */
    synchronized List<String> close() {
        closed = true;
        return drain();
    }

    private List<String> drain() {
        List<String> lines = repetitions.entrySet().stream()
                .filter(event -> event.getValue() > 0)
                .map(event -> event.getKey() + " (" + event.getValue() + " more in the last minute)")
                .toList();
        repetitions.clear();
        return lines;
    }
}
