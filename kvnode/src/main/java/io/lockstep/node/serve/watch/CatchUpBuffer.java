package io.lockstep.node.serve.watch;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Buffers the changes that are applied while a {@link CatchUpRead} is reading history. The watchers receive these
 * changes right after the history, so they can catch up even if the store is busy.
 *
 * <p>The buffer exists only for the duration of the read. A permanent buffer would make every garbage collection copy
 * thousands of events that no watcher needs. Only the watch thread uses this class.
 */
final class CatchUpBuffer {
    private final int maxChanges;
    private final long maxBytes;
    private final Deque<WatchEvent> events = new ArrayDeque<>();
    private long bytes;
    /** The buffer holds all changes after this revision. */
    private long after;

    /**
     * @param after the newest revision before the buffer starts
     */
    CatchUpBuffer(int maxChanges, long maxBytes, long after) {
        this.maxChanges = maxChanges;
        this.maxBytes = maxBytes;
        this.after = after;
    }

    void add(WatchEvent event) {
        events.addLast(event);
        bytes += event.change().sizeBytes();
        while (events.size() > maxChanges || bytes > maxBytes) {
            WatchEvent oldest = events.removeFirst();
            bytes -= oldest.change().sizeBytes();
            after = oldest.revision();
        }
    }

    /** Empties the buffer, which then collects the changes after the given revision. */
    void restart(long revision) {
        events.clear();
        bytes = 0;
        after = revision;
    }

    boolean holdsAllFrom(long revision) {
        return revision > after;
    }

    List<WatchEvent> events() {
        return List.copyOf(events);
    }
}
