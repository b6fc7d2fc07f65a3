package io.lockstep.node.watch;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvException;
import io.lockstep.node.mvcc.ChangeChunk;
import io.lockstep.node.mvcc.ChangeHistory;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One piece of history, read for every watcher that can use it. Handed from the watch thread to the one that reads, and
 * back: meanwhile nobody else touches the watchers' place in an index.
 */
final class CatchUp implements ChangeHistory.Wanted {
    private final long from;
    private final List<Watcher> watchers;
    private final RecentChanges meanwhile;
    private final WatcherIndex index = new WatcherIndex();
    /** Those for whom a single revision holds more than memory. */
    private final Set<Watcher> overwhelmed = new HashSet<>();

    /**
     * @param watchers all of them need nothing before this revision
     * @param meanwhile takes what happens until the answer is back
     */
    CatchUp(long from, List<Watcher> watchers, RecentChanges meanwhile) {
        this.from = from;
        this.watchers = watchers;
        this.meanwhile = meanwhile;
    }

    /**
     * @param compactRevision what is older is gone
     * @param chunk empty and at the beginning: it was gone
     */
    record Found(CatchUp asked, long compactRevision, ChangeChunk chunk) {}

    /** On the thread that reads. */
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

    /** Those who want what the key held before give way to the others. */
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

    /** Nothing was read: all go on where they were. */
    Found nothing(long compactRevision) {
        return new Found(this, compactRevision, new ChangeChunk(from - 1, List.of()));
    }

    List<Watcher> watchers() {
        return watchers;
    }

    /** Watch thread only: whether the watcher lacks changes of the first revision, which are too many for memory. */
    boolean isOverwhelmed(Watcher watcher) {
        return overwhelmed.contains(watcher);
    }

    long from() {
        return from;
    }

    /** Watch thread only. */
    RecentChanges meanwhile() {
        return meanwhile;
    }

    WatcherIndex index() {
        return index;
    }
}
