package io.lockstep.node.serve.watch;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.mvcc.ChangeChunk;
import io.lockstep.node.state.mvcc.ChangeHistory;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One read of history, shared by all watchers that can use it. The watch thread hands it to the reading thread, and
 * gets it back when the read is done. Meanwhile no other thread may add these watchers to an index or remove them from
 * one.
 */
final class CatchUpRead implements ChangeHistory.ChangeFilter {
    private final long from;
    private final List<Watcher> watchers;
    private final CatchUpBuffer meanwhile;
    private final WatcherIndex index = new WatcherIndex();
    /** The watchers whose events of a single revision exceed the memory limit. */
    private final Set<Watcher> overwhelmed = new HashSet<>();

    /**
     * Prepares a read.
     *
     * @param watchers watchers that need nothing before revision {@code from}
     * @param meanwhile collects the changes that are applied while history is read
     */
    CatchUpRead(long from, List<Watcher> watchers, CatchUpBuffer meanwhile) {
        this.from = from;
        this.watchers = watchers;
        this.meanwhile = meanwhile;
    }

    /**
     * The result of a read.
     *
     * @param compactRevision the oldest revision at which a watcher can continue
     * @param chunk the changes; empty and without progress if the first revision is compacted
     */
    record Found(CatchUpRead asked, long compactRevision, ChangeChunk chunk) {}

    /** Reads the history. Runs on the reading thread. */
    Found read(ChangeHistory view, ChangeChunk.Limit limit) {
        watchers.forEach(index::add);
        try {
            return new Found(this, view.oldestWatchable(), view.changes(from, limit, this));
        } catch (KvException compacted) {
            if (from >= view.compactRevision()) {
                throw compacted;
            }
            return nothing(view.oldestWatchable());
        }
    }

    @Override
    public Part of(long revision, ByteString key) {
        Part[] wanted = {Part.NOTHING};
        forEachDue(revision, key, watcher -> {
            if (wanted[0] != Part.WITH_PREVIOUS) {
                wanted[0] = watcher.previous ? Part.WITH_PREVIOUS : Part.CHANGE;
            }
        });
        return wanted[0];
    }

    /**
     * Drops watchers of this key from the read, because their events do not fit into memory. Watchers that want
     * previous values are dropped first, since they need more memory.
     */
    @Override
    public void leftOut(long revision, ByteString key) {
        boolean previous = of(revision, key) == Part.WITH_PREVIOUS;
        forEachDue(revision, key, watcher -> {
            if (watcher.previous == previous) {
                overwhelmed.add(watcher);
            }
        });
    }

    private void forEachDue(long revision, ByteString key, Consumer<Watcher> action) {
        index.forEachOf(key, watcher -> {
            if (watcher.next <= revision && !overwhelmed.contains(watcher)) {
                action.accept(watcher);
            }
        });
    }

    /** Returns an empty result, after which all watchers continue where they were. */
    Found nothing(long compactRevision) {
        return new Found(this, compactRevision, new ChangeChunk(from - 1, List.of()));
    }

    List<Watcher> watchers() {
        return watchers;
    }

    /** Returns whether the watcher's events of the first revision did not fit into memory. Watch thread only. */
    boolean isOverwhelmed(Watcher watcher) {
        return overwhelmed.contains(watcher);
    }

    long from() {
        return from;
    }

    /** Returns the changes that were applied during the read. Watch thread only. */
    CatchUpBuffer meanwhile() {
        return meanwhile;
    }

    WatcherIndex index() {
        return index;
    }
}
