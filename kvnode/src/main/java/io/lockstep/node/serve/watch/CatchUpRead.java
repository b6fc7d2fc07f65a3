package io.lockstep.node.serve.watch;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.mvcc.ChangeChunk;
import io.lockstep.node.state.mvcc.ChangeHistory;
import io.lockstep.node.state.mvcc.RevisionBounds.Gap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One read of history from disk, shared by all unsynced watchers that can use its result. The watch thread hands this
 * object to the thread that reads history, and gets it back when the read is done. In the meantime, no other thread may
 * add these watchers to a {@code WatcherIndex} or remove them from one.
 *
 * <p>A read has a memory limit. Even the first revision that it reads can exceed this limit. In that case, a watcher
 * whose events do not fit is handled in one of two ways:
 *
 * <ul>
 *   <li>If the watcher's own events have used up the whole limit, the revision is too large for it, and the watcher is
 *       cancelled.
 *   <li>Otherwise other watchers have used some of the memory, so the watcher is deferred to a later read. That later
 *       read does not mix watchers that want previous values with watchers that do not.
 * </ul>
 *
 * <p>Such a later read always either serves or cancels the watchers of the first key that it reads. Each retry
 * therefore makes progress, and no watcher is deferred forever.
 */
final class CatchUpRead implements ChangeHistory.ChangeFilter {
    private final long from;
    private final List<Watcher> watchers;
    private final CatchUpBuffer meanwhile;
    /** For each interest, the watcher that is furthest behind. What is read for it serves the others too. */
    private final WatcherIndex index = new WatcherIndex();
    /** The interests whose events of the first revision exceed the memory limit. */
    private final Set<Interest> overwhelmed = new HashSet<>();

    /** The interests whose events did not fit next to those of others. */
    private final Set<Interest> deferred = new HashSet<>();

    /** The first key that was read. A revision is read in key order. */
    private @Nullable ByteString firstKey;

    private boolean hasReadPrevious;

    private record Interest(WatchRange range, boolean previous, boolean needsFirstRevision) {}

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
    record Found(CatchUpRead asked, long compactRevision, List<Gap> gaps, ChangeChunk chunk) {
        /**
         * Returns the oldest revision at which the watcher can continue. A revision that is too large for it counts as
         * compacted, so that its client restarts after that. A watcher can cross a gap only if its client has seen
         * none of the gap's revisions, whose changes a restore has lost.
         */
        long oldestFor(Watcher watcher) {
            for (Gap gap : gaps) {
                if (gap.contains(watcher.next) && gap.contains(watcher.next - 1)) {
                    return gap.to();
                }
            }
            return asked.isOverwhelmed(watcher) ? Math.max(asked.from + 1, compactRevision) : compactRevision;
        }

        /**
         * Returns the reason for cancelling the watcher. A client that asks for stamps (the author and time of each
         * change) is reading the history, so it is informed that the revision is too large and not compacted. Other
         * clients get no reason, as in etcd.
         */
        String reasonFor(Watcher watcher) {
            return watcher.stamps && asked.isOverwhelmed(watcher) ? KvError.REVISION_TOO_LARGE.text() : "";
        }
    }

    /** Reads the history. Runs on the reading thread. */
    Found read(ChangeHistory view, ChangeChunk.Limit limit) {
        Map<Interest, Watcher> furthestBehind = new HashMap<>();
        for (Watcher watcher : watchers) {
            furthestBehind.merge(interestOf(watcher), watcher, (one, other) -> one.next <= other.next ? one : other);
        }
        furthestBehind.values().forEach(index::add);
        try {
            return new Found(this, view.oldestWatchable(), view.gaps(), view.changes(from, limit, this));
        } catch (KvException compacted) {
            if (from >= view.compactRevision()) {
                throw compacted;
            }
            return nothing(view.oldestWatchable());
        }
    }

    private Interest interestOf(Watcher watcher) {
        return new Interest(watcher.range, watcher.previous, watcher.next == from);
    }

    @Override
    public Part of(long revision, ByteString key) {
        Part[] wanted = {Part.NOTHING};
        forEachDue(revision, key, watcher -> {
            if (wanted[0] != Part.WITH_PREVIOUS) {
                wanted[0] = watcher.previous ? Part.WITH_PREVIOUS : Part.CHANGE;
            }
        });
        if (firstKey == null && wanted[0] != Part.NOTHING) {
            firstKey = key;
        }
        hasReadPrevious |= wanted[0] == Part.WITH_PREVIOUS;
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
                (needsAllThatWasRead(watcher) ? overwhelmed : deferred).add(interestOf(watcher));
            }
        });
    }

    private boolean needsAllThatWasRead(Watcher watcher) {
        return firstKey != null && watcher.range.contains(firstKey) && watcher.previous == hasReadPrevious;
    }

    private void forEachDue(long revision, ByteString key, Consumer<Watcher> action) {
        index.forEachOf(
                key,
                list -> list.forEach(watcher -> {
                    if (watcher.next <= revision && !isOverwhelmed(watcher) && !isDeferred(watcher)) {
                        action.accept(watcher);
                    }
                }));
    }

    /** Returns an empty result, after which all watchers continue where they were. */
    Found nothing(long compactRevision) {
        return new Found(this, compactRevision, List.of(), new ChangeChunk(from - 1, List.of()));
    }

    List<Watcher> watchers() {
        return watchers;
    }

    /** Returns whether the watcher's events of the first revision did not fit into memory. */
    boolean isOverwhelmed(Watcher watcher) {
        return !overwhelmed.isEmpty() && overwhelmed.contains(interestOf(watcher));
    }

    /** Returns whether the watcher needs another read, because others have used up the memory of this one. */
    boolean isDeferred(Watcher watcher) {
        return !deferred.isEmpty() && deferred.contains(interestOf(watcher));
    }

    /** Returns the changes that were applied during the read. Watch thread only. */
    CatchUpBuffer meanwhile() {
        return meanwhile;
    }
}
