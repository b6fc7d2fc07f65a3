package io.lockstep.node.serve.watch;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Buffers the changes that are applied during a {@link CatchUpRead}, so that watchers can catch up with a busy store. The
 * buffer lives only as long as the read, or every garbage collection would copy thousands of useless events. Watch
 * thread only.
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
