package io.lockstep.node.state.apply;

import io.lockstep.node.state.mvcc.KeyChange;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.SnapshotReadView;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the newest view of the state to readers, and tracks the older views that readers still hold. A
 * <em>view</em> is an immutable image of the state, backed by a RocksDB snapshot. As long as a view is open, RocksDB
 * cannot remove any data of that snapshot from disk. A view is therefore invalidated if a reader holds it for too long
 * after a newer view has replaced it.
 *
 * <p><b>Locking.</b> Between a write to the database and the publication of its view, the database is ahead of every
 * view. No thread may take a snapshot or a checkpoint during that time. The apply thread therefore holds this object's
 * lock while it writes and publishes, and housekeeping and backups take the same lock.
 *
 * <p>A very large batch is written in pieces, and those pieces are written without the lock. Housekeeping and backups
 * therefore also use {@link OpenStateDatabase#ifWhole} to make sure that no batch is partly written.
 */
final class ReadViewPublisher {
    private record Superseded(SnapshotReadView view, long atNanos) {}

    /** @param view a view of the checkpoint's contents, which the caller must close */
    record Checkpoint(ReadView view, int format) {}

    private final StateDependencies dependencies;
    /** Written by the apply thread when it installs a snapshot; read by housekeeping, and for sizes and levels by any thread. */
    private volatile OpenStateDatabase state;
    /**
     * The newest view, or null after closing. Written under the lock by the apply thread and by callers of
     * {@link #refresh} and {@link #close}; read by any thread.
     */
    private volatile @Nullable SnapshotReadView newest;
    /** Replaced views that readers may still hold, oldest first. Guarded by this object's lock. */
    private final Deque<Superseded> superseded = new ArrayDeque<>();

    ReadViewPublisher(StateDependencies dependencies, OpenStateDatabase state) {
        this.dependencies = dependencies;
        this.state = state;
        this.newest = state.newView();
    }

    /** The state that the views show. */
    OpenStateDatabase state() {
        return state;
    }

    /** Writes the batch of the live state, up to this position, and publishes a view of it. Returns which keys changed. */
    synchronized List<KeyChange> writeAndPublish(AppliedPosition reached) {
        List<KeyChange> changes = state.write(reached);
        replaceNewest(state.newView());
        notifyAll();
        return changes;
    }

    /** Switches readers to a state that was installed from a snapshot. */
    synchronized void replaceState(OpenStateDatabase installed) {
        state = installed;
        replaceNewest(installed.newView());
    }

    /**
     * Replaces the newest view with one on a fresh RocksDB snapshot of the same state. Otherwise the old snapshot would
     * keep compacted rows on disk until the next write, which may never come.
     */
    synchronized void refresh() {
        SnapshotReadView view = newest;
        if (view != null) {
            state.ifWhole(() -> replaceNewest(view.withSnapshot(state.database().snapshot())));
        }
    }

    /** Publishes the view and takes ownership of it: the caller must not close it. */
    private void replaceNewest(SnapshotReadView view) {
        SnapshotReadView before = newest;
        newest = view;
        if (before != null) {
            before.close();
            if (!before.isEnded()) {
                superseded.addLast(
                        new Superseded(before, dependencies.nanoTime().getAsLong()));
            }
        }
        while (!superseded.isEmpty() && superseded.peekFirst().view().isEnded()) {
            superseded.removeFirst();
        }
    }

    /**
     * Hard-links the database into a directory that does not exist yet, exactly as the newest view shows it. The apply thread waits
     * meanwhile.
     */
    synchronized Checkpoint checkpoint(Path target) {
        while (!state.ifWhole(() -> state.database().checkpoint(target))) {
            if (newest == null) {
                throw new IllegalStateException("the state is closed");
            }
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while a large command is applied", e);
            }
        }
        return new Checkpoint(acquire(), StateFormatVersion.of(state.level().inUse()));
    }

    /**
     * Returns the newest view without acquiring it. It may be released at any moment, so read only its in-memory
     * fields.
     */
    ReadView newest() {
        SnapshotReadView view = newest;
        if (view == null) {
            throw new IllegalStateException("the state is closed");
        }
        return view;
    }

    ReadView acquire() {
        while (true) {
            ReadView view = newest();
            // Acquiring fails only if the view was replaced or closed in the meantime.
            if (view.tryAcquire()) {
                return view;
            }
        }
    }

    /** Invalidates views that readers still hold too long after they were replaced. */
    synchronized void cutOffOld() {
        long now = dependencies.nanoTime().getAsLong();
        long maxAgeNanos = dependencies.limits().maintenance().viewAge().toNanos();
        while (!superseded.isEmpty()) {
            Superseded oldest = superseded.peekFirst();
            if (!oldest.view().isEnded() && now - oldest.atNanos() <= maxAgeNanos) {
                return;
            }
            oldest.view().cutOff();
            superseded.removeFirst();
        }
    }

    synchronized void close() {
        SnapshotReadView last = newest;
        newest = null;
        if (last != null) {
            last.cutOff();
            last.close();
        }
        superseded.forEach(old -> old.view().cutOff());
        superseded.clear();
        notifyAll();
    }
}
