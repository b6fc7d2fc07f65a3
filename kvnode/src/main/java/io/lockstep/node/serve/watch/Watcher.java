package io.lockstep.node.serve.watch;

import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchCreateRequest.FilterType;

/** One watch on a {@code WatchStream}. Only the watch thread may access the mutable fields. */
final class Watcher {
    enum State {
        /** The watcher gets each batch as it is applied. */
        SYNCED,
        /** The watcher is behind, and waits for a read of history. */
        UNSYNCED,
        /** The watcher is behind, and history is being read for it. */
        READING,
        /** The watcher is behind, and waits for its client or for the {@link EventBudget}. */
        BLOCKED,
        /** The watcher was cancelled, or its stream has ended. */
        GONE
    }

    final WatchStream stream;
    final long id;
    final WatchRange range;
    /** The start revision in the client's request; 0 means the next revision. */
    final long startRevision;

    final boolean previous;
    final boolean stamps;
    final boolean fragments;
    final boolean progress;
    /** A standby copies revisions in batches, so it gains nothing from a response for each. */
    private final boolean standby;

    private final boolean puts;
    private final boolean deletes;

    State state = State.UNSYNCED;

    /** Whether it has ever been synced. */
    boolean hasCaughtUp;

    /** The first revision that the watcher has not received. While it is synced, only its own events advance this. */
    long next;
    /** Rises when a read of history has served the watcher. Of the unsynced watchers, the lowest one has the next turn. */
    long turn;

    /** Whether its last read of history had no memory left for it: see {@link CatchUpRead}. */
    boolean deferred;

    /** The time of the next progress notification, if the client asked for them; 0 if it is not scheduled yet. */
    long progressDueNanos;
    /** The watcher's position in its {@link WatcherList}. */
    int slot;
    /** Releases what its creator holds for the watcher. */
    Runnable whenEnded = () -> {};

    Watcher(WatchStream stream, long id, WatchRange range, WatchCreateRequest request, long next) {
        this.stream = stream;
        this.id = id;
        this.range = range;
        this.startRevision = request.getStartRevision();
        this.previous = request.getPrevKv();
        this.stamps = request.getWithStamps();
        this.fragments = request.getFragment();
        this.progress = request.getProgressNotify();
        this.standby = request.getWithTimeline() && fragments; // the Java client asks for timelines, but no fragments
        this.puts = !request.getFiltersList().contains(FilterType.NOPUT);
        this.deletes = !request.getFiltersList().contains(FilterType.NODELETE);
        this.next = next;
    }

    void end() {
        state = State.GONE;
        whenEnded.run();
    }

    /** Whether the event passes the watcher's filters. */
    boolean wants(WatchEvent event) {
        return event.isDeletion() ? deletes : puts;
    }

    /**
     * Whether each revision gets a separate response. etcd combines revisions in one response only for a watcher that
     * is catching up, so programs written for etcd may read only the first event of a response. A watcher that has
     * caught up once keeps getting separate responses even if it falls behind later, because Lockstep's queues are
     * shorter than etcd's.
     */
    boolean getsResponsePerRevision() {
        return hasCaughtUp && !standby;
    }

    /** Returns a number that is equal for watchers that get the same responses for the same changes. */
    int options() {
        int form = (previous ? 4 : 0) | (stamps ? 8 : 0) | (fragments ? 16 : 0);
        return (puts ? 1 : 0) | (deletes ? 2 : 0) | form | (getsResponsePerRevision() ? 32 : 0);
    }
}
