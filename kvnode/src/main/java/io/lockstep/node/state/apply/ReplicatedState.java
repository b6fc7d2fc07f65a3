package io.lockstep.node.state.apply;

import com.google.protobuf.ByteString;
import io.lockstep.api.AlarmMember;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.state.auth.AuthEvent;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.mvcc.HistorySizeEstimator;
import io.lockstep.node.state.mvcc.KeyRange;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.CorruptionMarker;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.SstVerifier;
import io.lockstep.node.state.storage.StorageException;
import io.lockstep.node.state.writer.DeduplicationSummary;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The replicated state on this node's disk. This class opens and closes the state, provides read-only views of it, and
 * saves and installs snapshots. {@link Applier} applies the log to the state.
 *
 * <p>Only the apply thread may change the state, using the methods that are marked with {@link ApplyThread}. The first
 * thread that calls one of these methods becomes the apply thread, and remains so until it calls {@link #handOver}.
 * After an {@link ApplyException}, the state accepts no more changes.
 */
public final class ReplicatedState implements AutoCloseable {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
    private static final RangeRequest COUNT_ALL_KEYS = RangeRequest.newBuilder()
            .setKey(ZERO)
            .setRangeEnd(ZERO)
            .setCountOnly(true)
            .build();

    private final StateDependencies dependencies;
    private final StateDatabaseOpener databases;
    private final ReadViewPublisher views;
    private final StateHousekeeping housekeeping;
    private final ApplyThreadGuard applyThread = new ApplyThreadGuard();

    /** Held by the apply thread during each change. The thread that closes the state takes it to wait until the change is complete. */
    private final Object changing = new Object();
    /** Guarded by {@link #changing}. */
    private boolean closed;
    /** Guarded by {@link #changing}. The applier is replaced whenever a snapshot is installed. */
    private Applier applier;

    private ReplicatedState(StateDependencies dependencies, Executor background) {
        this.dependencies = dependencies;
        this.databases = new StateDatabaseOpener(dependencies);
        OpenStateDatabase state;
        try {
            state = databases.openOrCreate();
            loadLeases(dependencies.listener(), state);
        } catch (RuntimeException e) {
            databases.close();
            throw e;
        }
        this.views = new ReadViewPublisher(dependencies, state);
        this.housekeeping = new StateHousekeeping(dependencies, views, background);
        this.applier = new Applier(dependencies, state, views, housekeeping);
        housekeeping.compactTo(state, state.revisions().compact());
    }

    private static void loadLeases(ApplyListener listener, OpenStateDatabase state) {
        try {
            listener.leases().loaded(state.leases());
        } catch (RuntimeException e) {
            state.close();
            throw e;
        }
    }

    /**
     * Opens or creates the state. Starts a thread that flushes, compacts, and invalidates views that are held too long.
     */
    public static ReplicatedState open(StateConfig config, ApplyListener listener) {
        return open(config, listener, MaintenanceClock.SYSTEM);
    }

    /** Like {@link #open(StateConfig, ApplyListener)}, with the clock of a node. */
    public static ReplicatedState open(StateConfig config, ApplyListener listener, MaintenanceClock clock) {
        HousekeepingThread thread = new HousekeepingThread("lockstep-state");
        try {
            ReplicatedState state = open(config, listener, clock::nanoTime, thread);
            thread.drive(state.housekeeping::tick, clock);
            state.housekeeping.ownThread(thread);
            return state;
        } catch (RuntimeException e) {
            thread.close();
            throw e;
        }
    }

    /**
     * Opens or creates the state with the given clock and executor. The caller must call {@link #tick} regularly.
     *
     * @param background runs flushes and compaction, one at a time
     * @throws StateOpenException with a one-line message for the person who starts the node
     */
    public static ReplicatedState open(
            StateConfig config, ApplyListener listener, LongSupplier nanoTime, Executor background) {
        StateDirectory directory = StateDirectory.open(config.directory());
        try {
            return new ReplicatedState(new StateDependencies(config, listener, nanoTime, directory), background);
        } catch (StorageException | UncheckedIOException e) {
            throw new StateOpenException(ExceptionMessages.of(e), e);
        }
    }

    /**
     * Executes one entry of the log. An entry that the state already has is skipped.
     *
     * @throws ApplyException this member can't continue
     */
    @ApplyThread
    public void apply(long index, long term, ByteBuffer entry) {
        applyThread.check();
        synchronized (changing) {
            requireOpen();
            applier.apply(index, term, entry);
        }
    }

    /** Publishes the executed commands and reports their results. Called when the log has no more entries for now. */
    @ApplyThread
    public void endOfBatch() {
        applyThread.check();
        synchronized (changing) {
            requireOpen();
            applier.endOfBatch();
        }
    }

    /**
     * Ends the replay of the log at startup, and calls {@link #handOver}. The tokens of replayed log-ins are revoked,
     * because they may have expired.
     */
    @ApplyThread
    public void endOfReplay() {
        endOfBatch();
        dependencies.listener().onAuthEvents(List.of(new AuthEvent.AllTokensRevoked()));
        handOver();
    }

    /** Publishes the executed commands, then hard-links the state into a directory that does not exist yet. */
    @ApplyThread
    public void checkpoint(Path target) {
        synchronized (changing) {
            endOfBatch();
            views.state().database().checkpoint(target);
        }
    }

    /**
     * Replaces the state with a copy of a checkpoint, whose files the caller has verified. The checkpoint is left
     * unchanged, and must not be older than the published state. Commands that were executed but not yet published are
     * dropped.
     *
     * @throws ApplyException the checkpoint can't be installed; the current state is untouched
     */
    @ApplyThread
    public void install(Path checkpoint) {
        applyThread.check();
        synchronized (changing) {
            requireOpen();
            applier.requireHealthy();
            OpenStateDatabase before = views.state();
            OpenStateDatabase installed = databases.install(checkpoint, before);
            views.replaceState(installed);
            applier.dropResults();
            applier = new Applier(dependencies, installed, views, housekeeping);
            reportReplaced(installed);
            housekeeping.compactTo(installed, installed.revisions().compact());
            Database old = before.database();
            old.cancelCompaction();
            old.forgetUnflushed();
            old.closeThen(() -> StateDirectory.delete(old.directory()));
        }
    }

    private void reportReplaced(OpenStateDatabase installed) {
        ApplyListener listener = dependencies.listener();
        listener.onViewPublished(views.newest());
        listener.leases().loaded(installed.leases());
        listener.onStateReplaced(installed.position().index());
    }

    /**
     * Makes the next thread that changes the state the apply thread. Only the current apply thread may call this, if
     * there is one.
     */
    public void handOver() {
        applyThread.check();
        applyThread.handOver();
    }

    private void requireOpen() {
        if (closed) {
            throw new ApplyException("the state is closed");
        }
    }

    /** Acquires the newest view, which the caller must close. Any thread. */
    public ReadView acquireView() {
        return views.acquire();
    }

    /** The newest revision that readers can see. Any thread. */
    public long revision() {
        return views.newest().revision();
    }

    /** The last entry that readers can see. Any thread. */
    public long appliedIndex() {
        return views.newest().appliedIndex();
    }

    /** The term of {@link #appliedIndex}. Any thread. */
    public long appliedTerm() {
        return views.newest().term();
    }

    /** The alarms that are raised, as readers see them. Any thread. */
    public List<AlarmMember> alarms() {
        return views.newest().alarms();
    }

    /** This site's role, epoch, source and standbys, as readers see them. Any thread. */
    public SiteRecord site() {
        return views.newest().site();
    }

    /** The auth revision, as readers see it; 0 while auth is off. Any thread. */
    public long authRevision() {
        Permissions permissions = views.newest().permissions();
        return permissions.enabled() ? permissions.revision() : 0;
    }

    /** The shared prefixes, as readers see them. Any thread. */
    public List<Share> shares() {
        return views.newest().shares();
    }

    /** The summary of the deduplication table, as readers see it. Any thread. */
    public DeduplicationSummary deduplication() {
        return views.state().deduplication();
    }

    /** Which commands may go into the log, as readers see it. Any thread. */
    public ClusterFeatureLevel level() {
        return views.state().level();
    }

    /**
     * Completes once this member has deleted the history that a compaction to this revision discards. The disk space
     * may be freed later. Any thread.
     */
    public CompletableFuture<Void> compacted(long revision) {
        return housekeeping.compacted(revision);
    }

    /**
     * Durably makes releases before 0.4.0 refuse this state, whatever its level. Call it before any entry is applied,
     * and before the log is converted to segments, which those releases would take for a missing log.
     */
    public void excludeReleasesWithoutSegments() {
        dependencies.directory().writeFormat(StateDirectory.SEGMENTS_FORMAT);
    }

    /** Writes memtables to disk; blocks. Any thread except the apply thread. */
    public void flush() {
        housekeeping.flush();
    }

    /** Counts the starts and ends of background flushes, so it is odd during a flush. Any thread may call this. */
    public long flushCounter() {
        return housekeeping.flushCounter();
    }

    /**
     * Describes the checkpoint that {@link #freeze} has made.
     *
     * @param keys the number of keys at the newest revision
     * @param format which software can read it: see {@link #requireFormat}
     */
    public record CheckpointInfo(
            History history, long compactRevision, long appliedIndex, long term, long keys, int format) {
        public long revision() {
            return history.getRevision();
        }
    }

    /**
     * @param holder where the state is, such as "the state in the backup"; the error message starts with it
     * @throws StateOpenException this software can't read the format
     */
    public static void requireFormat(int format, String holder) {
        StateFormatVersion.require(format, holder);
    }

    /**
     * Hard-links the published state into a directory that does not exist yet, and verifies all of it; blocks. Any
     * thread except the apply thread.
     *
     * @throws StorageException if that fails. After damage the state {@link #isDamaged}
     */
    public CheckpointInfo freeze(Path target) {
        return freeze(target, view -> {});
    }

    /** Like {@link #freeze(Path)}, but passes a view of the checkpoint to the caller before the slow verification. */
    public CheckpointInfo freeze(Path target, Consumer<ReadView> atOnce) {
        if (!views.state().database().hasSpaceToFlush()) {
            throw new StorageException("the member's disk is full: free some space, or ask another member");
        }
        flush(); // first, so that the apply thread hardly waits for the checkpoint
        CorruptionMarker corruptionMarker = views.state().database().corruptionMarker();
        ReadViewPublisher.Checkpoint frozen = views.checkpoint(target);
        CheckpointInfo contents;
        try (ReadView view = frozen.view()) {
            atOnce.accept(view);
            long keys = view.range(COUNT_ALL_KEYS).count();
            History history = SiteHistoryRelation.history(view.site(), view.revision());
            contents = new CheckpointInfo(
                    history, view.compactRevision(), view.appliedIndex(), view.term(), keys, frozen.format());
        }
        try {
            SstVerifier.verify(target);
            return contents;
        } catch (SstVerifier.Damaged e) {
            corruptionMarker.note(e);
            throw new StorageException("the state is damaged: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new StorageException("the state can't be verified: " + e.getMessage(), e);
        }
    }

    /** Verifies the state's files as {@link #freeze} does, without keeping a copy. One thread at a time. */
    public void verify() {
        Path copy = dependencies
                .config()
                .directory()
                .resolve("db-0"); // never a state's name, but a start removes it like one
        try {
            freeze(copy);
        } finally {
            if (Files.exists(copy)) {
                StateDirectory.delete(copy);
            }
        }
    }

    /** Whether this member has found one of the state's files damaged. Any thread. */
    public boolean isDamaged() {
        return views.state().database().corruptionMarker().isFound();
    }

    /**
     * Rewrites the files so that they hold only live data; blocks for as long as that takes. Any thread except the
     * apply thread.
     *
     * @return false if the disk has too little free space
     */
    public boolean compactFiles() {
        OpenStateDatabase state = views.state();
        boolean[] hadSpace = {true};
        state.use(() -> hadSpace[0] = state.compactor().rewriteAll(views::refresh));
        return hadSpace[0];
    }

    /** Cancels {@link #compactFiles}, including future calls, so that the state can close quickly. Any thread. */
    public void cancelCompactFiles() {
        views.state().database().cancelCompaction();
    }

    /** Schedules a flush if one is due, and invalidates views that are held for too long. Any thread. */
    public void tick() {
        housekeeping.tick();
    }

    /** Roughly how much disk the newest versions of a range of keys take. Any thread. */
    public long diskBytes(KeyRange range) {
        return views.state().database().approximateBytes(ColumnFamily.CURRENT, range.start(), range.end());
    }

    /** The number of RocksDB's table files. Any thread. */
    public int tables() {
        return views.state().database().tables();
    }

    /** What flushes and merges have written since the start, or since a snapshot was installed. Any thread. */
    public long maintenanceBytes() {
        return views.state().database().writtenBytes();
    }

    public StateSizes sizes() {
        OpenStateDatabase state = views.state();
        // Read the freeable bytes before the file sizes. If a rewrite ended in between, the other order would pair the
        // old total with the new freeable bytes, and raise a false alarm.
        long removed = state.compactor().removedBytes();
        long inherited = state.compactor().inheritedBytes();
        Database database = state.database();
        return new StateSizes(
                database.fileBytes(), database.memtableBytes(), database.inUseBytes(), removed, inherited);
    }

    /** See {@link HistorySizeEstimator}. Any thread that may wait for the disk. */
    public long historyBytes() {
        OpenStateDatabase state = views.state();
        long[] bytes = new long[1];
        state.use(() -> bytes[0] = new HistorySizeEstimator(state.database())
                .estimate(state.compactor().doneTo(), revision()));
        return bytes[0];
    }

    /** Flushes and closes the state. Later changes fail, and views that are still held become invalid. */
    @Override
    public void close() {
        close(StateHousekeeping::flushIfSpace);
    }

    /** Closes without a flush: the next start finds what a crash would have left. */
    public void abandon() {
        close(_ -> views.state().database().forgetUnflushed());
    }

    private void close(Consumer<StateHousekeeping> last) {
        views.state().stopWaiting();
        synchronized (changing) {
            if (closed) {
                return;
            }
            closed = true;
            applier.dropResults();
        }
        dependencies.prefetcher().close();
        housekeeping.close();
        try {
            last.accept(housekeeping);
        } finally {
            views.close();
            views.state().close();
            databases.close();
        }
    }
}
