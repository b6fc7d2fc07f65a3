package io.lockstep.node.raft.snapshot;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.jraft.RaftNode;
import io.lockstep.node.raft.lifecycle.GroupContext;
import io.lockstep.node.raft.lifecycle.LeaderAndMembersView;
import io.lockstep.node.raft.transport.PeerTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves and installs this member's Raft snapshots. It saves a snapshot on request, or when the log has grown enough. It
 * installs a snapshot when the leader sends one.
 *
 * <p>Saving a snapshot takes three steps:
 *
 * <ul>
 *   <li>First, a background thread flushes the state, so that the next step has little left to write.
 *   <li>Then the apply thread creates a RocksDB checkpoint, which mostly consists of hard links to existing files.
 *   <li>Finally, a background thread computes the checksums of the files and syncs them.
 * </ul>
 */
public final class SnapshotCoordinator {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCoordinator.class);

    private final GroupContext context;
    private final PeerTransport transport;
    private final SnapshotTrigger trigger;
    private final SnapshotFiles files;

    public SnapshotCoordinator(GroupContext context, PeerTransport transport) {
        this.context = context;
        this.transport = transport;
        this.trigger = new SnapshotTrigger(context.config().limits(), this::isBringingUpTo, this::saveSoon);
        trigger.stagger(phase());
        this.files = new SnapshotFiles(
                context.config().cluster().id(), context.config().me().memberId());
    }

    /**
     * Returns this member's position among all members, ordered by id, as a fraction from 0 to just below 1. For
     * example, three members get 0, 1/3 and 2/3. The members use it to take their snapshots at different times.
     */
    public double phase() {
        List<PeerMember> members = context.view().members().members();
        long self = context.config().me().memberId();
        return members.stream().filter(member -> member.memberId() < self).count()
                / (double) Math.max(1, members.size());
    }

    public SnapshotTrigger trigger() {
        return trigger;
    }

    public SnapshotVerifier verifier() {
        return new SnapshotVerifier(context, this::save);
    }

    public SnapshotFiles files() {
        return files;
    }

    /** Saves a snapshot now. Completes when it is stored and the log may be truncated. */
    public CompletableFuture<Void> save() {
        CompletableFuture<Void> result = new CompletableFuture<>();
        context.background().execute(() -> save(result));
        return result;
    }

    private void save(CompletableFuture<Void> result) {
        RaftNode node = context.lifecycle().node();
        if (node == null || context.lifecycle().isClosed()) {
            result.completeExceptionally(new KvException.Failed(KvError.STOPPED));
            return;
        }
        try {
            if (!context.state().hasSpaceForSnapshot()) {
                LOG.warn("no snapshot was saved, because it does not fit on the disk: free some space, or enlarge it");
                result.completeExceptionally(new KvException.Failed(KvError.NO_SPACE));
                return;
            }
            context.state().flush();
        } catch (IOException | RuntimeException e) {
            context.lifecycle().onFatal("the state can't be flushed: " + e, e);
            result.completeExceptionally(new KvException.Failed(KvError.STOPPED));
            return;
        }
        node.jraft().snapshot(status -> {
            if (status.isOk()) {
                result.complete(null);
            } else {
                LOG.warn("no snapshot was saved: {}", status);
                result.completeExceptionally(new KvException.Failed(KvError.TOO_MANY_REQUESTS));
            }
        });
    }

    /**
     * Makes the leader send a snapshot to the next member that needs the first entry of the log. A joining member
     * refuses that entry, because the initial members may have started from a state that it doesn't have, such as a
     * restored backup. The leader sends a snapshot only if it has truncated its log, and saving a snapshot truncates
     * the log only up to the previous snapshot. This method therefore saves two snapshots. The second truncates the log
     * up to the first, even if there are no new entries.
     */
    public CompletableFuture<Void> offer() {
        return save().thenCompose(first ->
                hasAny() ? save() : CompletableFuture.failedFuture(new KvException.Failed(KvError.STOPPED)));
    }

    /**
     * Replaces the newest snapshot, if there is one, because its hard links keep old files of the state on disk. The
     * future never fails: JRaft declines the request only while it is stopping, or while it is saving or installing
     * another snapshot.
     */
    public CompletableFuture<Void> renew() {
        return hasAny() ? save().exceptionally(declined -> null) : CompletableFuture.completedFuture(null);
    }

    /**
     * Returns the number and the sizes of the newest snapshot's files; none if it is just being replaced. Reads the
     * disk.
     */
    public LongSummaryStatistics newestFiles() {
        try {
            Optional<Path> newest = newest();
            return newest.isPresent() ? SnapshotFiles.sizesIn(newest.get()) : new LongSummaryStatistics();
        } catch (IOException replaced) {
            return new LongSummaryStatistics();
        }
    }

    /** The size of the snapshot that is being received or saved; 0 for none. Reads the disk. */
    public long unfinishedBytes() {
        return VerifyingSnapshotStorage.unfinishedBytes(context.config().snapshotDirectory());
    }

    /** Estimates the size of the log after the newest snapshot. Reads the disk. */
    public long laterLogBytes() {
        RaftNode node = context.lifecycle().running();
        return node == null
                ? 0
                : node.log()
                        .estimateBytes(
                                newest().map(SnapshotFiles::indexOf).orElse(0L),
                                context.state().appliedIndex());
    }

    /** Saves a snapshot once the next entry is applied, unless a member is still catching up to the newest one. */
    public void saveEarly() {
        trigger.makeDue();
    }

    private boolean hasAny() {
        return newest().isPresent();
    }

    private Optional<Path> newest() {
        try {
            return SnapshotFiles.newestIn(context.config().snapshotDirectory());
        } catch (IOException e) {
            LOG.warn("the snapshots can't be listed", e);
            return Optional.empty();
        }
    }

    /**
     * Whether this member leads and a reachable member lacks the given entry. May run for every batch, so it avoids
     * JRaft's locks.
     */
    private boolean isBringingUpTo(long index) {
        LeaderAndMembersView view = context.view();
        return view.leads()
                && view.members().members().stream()
                        .mapToLong(PeerMember::memberId)
                        .anyMatch(id -> transport.isUsable(id)
                                && transport
                                        .progress(id)
                                        .filter(progress -> progress.matchedIndex() < index)
                                        .isPresent());
    }

    private void saveSoon() {
        save().whenComplete((done, error) -> trigger.finished());
    }

    /** Writes the files of a snapshot for JRaft. Called by the apply thread; finishes in the background. */
    public void write(SnapshotWriter writer, Closure done) {
        long startNanos = System.nanoTime();
        trigger.saving(context.state().appliedIndex());
        try {
            context.state().checkpoint(SnapshotFiles.checkpointIn(Path.of(writer.getPath())));
        } catch (IOException | RuntimeException | Error e) {
            fail(done, e);
            return;
        }
        context.background().execute(() -> {
            try {
                long bytes = files.seal(writer);
                context.metrics().snapshotSaved(System.nanoTime() - startNanos, bytes);
            } catch (IOException | RuntimeException | Error e) {
                fail(done, e);
                return;
            }
            done.run(Status.OK());
        });
    }

    /**
     * Fails the snapshot and stops the node. The closure must run: JRaft waits for it forever, and saves no other
     * snapshot meanwhile.
     */
    private void fail(Closure done, Throwable cause) {
        String what = "saving a snapshot failed: " + cause;
        done.run(new Status(RaftError.EIO, "%s", what));
        context.lifecycle().onFatal(what, cause);
    }

    /**
     * Replaces the state with the snapshot, if the snapshot is newer. Called by the apply thread, or by the thread that
     * starts JRaft.
     */
    public boolean install(SnapshotReader reader) {
        Path snapshot = Path.of(reader.getPath());
        long index = reader.load().getLastIncludedIndex();
        if (context.state().appliedIndex() >= index) {
            // At startup the state on disk may already cover the snapshot. Only the later entries are replayed.
            return true;
        }
        long startNanos = System.nanoTime();
        try {
            long bytes = files.verify(snapshot);
            context.state().install(SnapshotFiles.checkpointIn(snapshot));
            trigger.installed(index);
            trigger.stagger(phase());
            context.metrics().snapshotInstalled(System.nanoTime() - startNanos, bytes);
            LOG.info("snapshot up to entry {} installed, {} bytes", index, bytes);
            return true;
        } catch (IOException | RuntimeException | Error e) {
            context.lifecycle().onFatal("installing the snapshot " + snapshot + " failed: " + e, e);
            return false;
        }
    }
}
