package io.lockstep.node.datadir.directory;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.datadir.backup.CheckpointBackup;
import io.lockstep.node.datadir.backup.EtcdDataReader;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.bootstrap.DataDirIdentity;
import io.lockstep.node.raft.group.OfflineLogReplay;
import io.lockstep.node.state.apply.ApplyException;
import io.lockstep.node.state.apply.ApplyListener;
import io.lockstep.node.state.apply.OfflineStateSummary;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.apply.StateConfig;
import io.lockstep.node.state.apply.StateLimits;
import io.lockstep.node.state.apply.StateOpenException;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.storage.StorageException;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.text.ShellQuoting;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The data of a stopped member: a copy of its state, to which its whole log has been applied. The directory itself is
 * only read, so this works on a disk that is full or read-only. Only the thread that opens it may use it.
 */
public final class OfflineMemberState implements AutoCloseable {
    private final Path scratch;
    private final long clusterId;
    private final long memberId;
    private final ReplicatedState state;
    private boolean hasLog;
    private boolean refusesToStart;
    private OfflineLogReplay.End logEnd = new OfflineLogReplay.End(0, 0);
    private @Nullable History committed;

    private OfflineMemberState(Path scratch, long clusterId, long memberId) {
        this.scratch = scratch;
        this.clusterId = clusterId;
        this.memberId = memberId;
        Path copy = DataDirEntry.STATE.in(scratch);
        this.state = ReplicatedState.open(
                new StateConfig(copy, clusterId, 0, 0, List.of(), StateLimits.defaults()), ApplyListener.NONE);
    }

    /**
     * Reads a data directory that no node has open. Blocks.
     *
     * @param parent a directory with space for a copy of the data; {@link #close} deletes what is written there
     * @throws IOException with a one-line message for a person
     */
    public static OfflineMemberState read(Path directory, Path parent) throws IOException {
        TwoStores.refuse(directory);
        if (Files.isDirectory(directory) && EtcdDataReader.isAt(directory)) {
            throw new IOException(directory + " holds data of etcd, which \"kv snapshot restore "
                    + ShellQuoting.of(directory) + "\" reads directly (docs/operate/backups.md)");
        }
        Closeable lock = DataDirectory.lockToRead(directory);
        try (lock) {
            Path scratch = Files.createTempDirectory(parent, "kv-backup");
            return replay(directory, scratch);
        } catch (StateOpenException | StorageException | UncheckedIOException e) {
            throw new IOException(ExceptionMessages.of(e), e);
        }
    }

    /** Like {@link #read}, for a caller that holds the directory's lock. {@link #close} deletes {@code scratch}. */
    public static OfflineMemberState replay(Path directory, Path scratch) throws IOException {
        OfflineMemberState member = null;
        try {
            NativeLibraries.load(scratch);
            Optional<Path> decided = DataDirectory.decidedState(directory);
            Path copy = DataDirEntry.STATE.in(scratch);
            OfflineStateSummary.copy(decided.orElse(DataDirEntry.STATE.in(directory)), copy);
            OfflineStateSummary stored = OfflineStateSummary.in(copy)
                    .orElseThrow(() -> new IOException(directory + " holds no member's data: check --data-dir"));
            member = new OfflineMemberState(scratch, stored.clusterId(), ownerOf(directory));
            member.hasLog = decided.isPresent() || member.apply(directory);
            return member;
        } catch (IOException | RuntimeException e) {
            if (member != null) {
                member.state.abandon();
            }
            DurableFiles.delete(scratch);
            if (e instanceof ApplyException) {
                throw new IOException("the log in " + directory + " can't be applied: " + e.getMessage(), e);
            }
            throw e;
        }
    }

    /**
     * Opens the unpacked files of a backup, as a member without a log. {@link #close} deletes {@code scratch}.
     *
     * @throws IOException with a one-line message for a person
     */
    public static OfflineMemberState ofBackup(Path files, long clusterId, Path scratch) throws IOException {
        OfflineMemberState member = new OfflineMemberState(scratch, clusterId, 0);
        try {
            member.state.install(files);
            return member;
        } catch (ApplyException e) {
            member.close();
            throw new IOException(ExceptionMessages.of(e), e);
        }
    }

    /**
     * Returns the member id. Returns 0 instead of failing if the id's file is lost or damaged, because the data is
     * still worth saving.
     */
    private static long ownerOf(Path directory) throws IOException {
        try {
            return DataDirIdentity.owner(directory)
                    .map(DataDirIdentity.Owner::memberId)
                    .orElse(0L);
        } catch (RaftStartException damaged) {
            return 0;
        }
    }

    /** Applies the log to the copy of the state. Returns false if the member once had a log that is now missing. */
    private boolean apply(Path directory) throws IOException {
        OfflineLogReplay log = new OfflineLogReplay(directory, new ReplicatedStateMachine(state, () -> false));
        long covered = log.installSnapshot(clusterId);
        committed = history();
        if (log.exists()) {
            log.replay(covered, state.appliedTerm(), scratch, () -> committed = history());
        }
        boolean isWhole = log.exists() && !log.endsBeforeState();
        if (!isWhole) {
            log.salvage(covered, state.appliedTerm());
        }
        logEnd = log.end();
        refusesToStart = log.refusesToStart();
        return isWhole || (covered == 0 && !log.wasWritten());
    }

    /** False if the member's log is missing, so that its newest writes may be missing too. */
    public boolean hasLog() {
        return hasLog;
    }

    /** See {@link OfflineLogReplay#refusesToStart}. */
    public boolean refusesToStart() {
        return refusesToStart;
    }

    public long revision() {
        return state.revision();
    }

    /** The index of the last entry of the log. It also counts changes of leases and users, which have no revision. */
    public long lastIndex() {
        return state.appliedIndex();
    }

    /** The last entry that this member has, of any kind. */
    public OfflineLogReplay.End end() {
        return logEnd.index() >= state.appliedIndex() && logEnd.term() >= state.appliedTerm()
                ? logEnd
                : new OfflineLogReplay.End(state.appliedTerm(), state.appliedIndex());
    }

    public SiteRecord site() {
        return state.site();
    }

    public History history() {
        return SiteHistoryRelation.history(site(), revision());
    }

    /** Returns the history without the entries at the log's end that a later leader may have replaced. */
    public History committedHistory() {
        return committed == null ? history() : committed;
    }

    /** See {@link RestoreWarnings}. */
    public List<String> warnings(long quotaBytes) {
        return RestoreWarnings.of(state, quotaBytes);
    }

    public long clusterId() {
        return clusterId;
    }

    /** The member id, or 0 if it is unknown. */
    public long memberId() {
        return memberId;
    }

    public List<MemberRecord> members() {
        try (ReadView view = state.acquireView()) {
            return view.members();
        }
    }

    /** Whether the cluster has one member, and has never removed another. */
    public boolean wasAlwaysAlone() {
        try (ReadView view = state.acquireView()) {
            return view.members().size() == 1 && view.goneMembers().isEmpty();
        }
    }

    /** Writes the files of the state's database into an empty directory. */
    public void copyInto(Path database) throws IOException {
        Files.delete(database); // RocksDB requires that the directory does not exist yet
        state.freeze(database);
    }

    /** Writes a complete backup. Called once. */
    public void writeTo(OutputStream out) throws IOException {
        writeTo(out, BackupManifest.getDefaultInstance());
    }

    /** Like {@link #writeTo(OutputStream)}, and adds these fields to the manifest. */
    public void writeTo(OutputStream out, BackupManifest more) throws IOException {
        Path checkpoint = scratch.resolve("backup");
        try {
            BackupManifest.Builder manifest = CheckpointBackup.manifest(state.freeze(checkpoint), checkpoint);
            CheckpointBackup.write(
                    checkpoint,
                    manifest.setClusterId(clusterId)
                            .setMemberId(memberId)
                            .mergeFrom(more)
                            .build(),
                    out);
        } catch (StorageException e) {
            throw new IOException(ExceptionMessages.of(e), e);
        }
    }

    @Override
    public void close() throws IOException {
        state.abandon();
        DurableFiles.delete(scratch);
    }

    /** Returns the copy of the state, to read it or to apply more entries to it. */
    public ReplicatedState state() {
        return state;
    }
}
