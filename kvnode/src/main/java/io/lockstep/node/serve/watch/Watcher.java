package io.lockstep.node.serve.watch;

import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchCreateRequest.FilterType;
import java.util.ArrayList;
import java.util.List;

/** One watch of a stream. Its mutable fields belong to the watch thread. */
final class Watcher {
    enum State {
        /** The watcher gets each batch as it is applied. */
        SYNCED,
        /** The watcher is behind, and waits for a read of history. */
        UNSYNCED,
        /** The watcher is behind, and history is being read for it. */
        READING,
        /** The watcher is behind, and its client is not reading. */
        BLOCKED,
        /** The watcher was cancelled, or its stream has ended. */
        GONE
    }

    private static final List<WatchEvent> NONE = List.of();

    final WatchStream stream;
    final long id;
    final WatchRange range;
    /** The start revision in the client's request; 0 means the next revision. */
    final long startRevision;

    final boolean previous;
    final boolean stamps;
    final boolean fragments;
    final boolean progress;
    private final boolean puts;
    private final boolean deletes;

    State state = State.UNSYNCED;
    /** The first revision that the watcher has not received. While it is synced, only its own events advance this. */
    long next;
    /** The time of the next progress notification, if the client asked for them; 0 if it is not scheduled yet. */
    long progressDueNanos;
    /** The events collected from the current batch or chunk of history. */
    List<WatchEvent> pending = NONE;
    /** The watcher's position in its {@link WatcherList}. */
    int slot;

    Watcher(WatchStream stream, long id, WatchRange range, WatchCreateRequest request, long next) {
        this.stream = stream;
        this.id = id;
        this.range = range;
        this.startRevision = request.getStartRevision();
        this.previous = request.getPrevKv();
        this.stamps = request.getWithStamps();
        this.fragments = request.getFragment();
        this.progress = request.getProgressNotify();
        this.puts = !request.getFiltersList().contains(FilterType.NOPUT);
        this.deletes = !request.getFiltersList().contains(FilterType.NODELETE);
        this.next = next;
    }

    /** Collects the event if the watcher wants it. Returns true if it is the first pending event. */
    boolean offer(WatchEvent event) {
        if (event.revision() < next || !(event.isDeletion() ? deletes : puts)) {
            return false;
        }
        boolean first = pending.isEmpty();
        if (first) {
            pending = new ArrayList<>(1);
        }
        pending.add(event);
        return first;
    }

    List<WatchEvent> takePending() {
        List<WatchEvent> taken = pending;
        pending = NONE;
        return taken;
    }
}
