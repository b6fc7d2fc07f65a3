package io.lockstep.node.datadir.directory;

import io.lockstep.node.base.layout.DataEntry;
import io.lockstep.node.datadir.backup.CheckpointBackup;
import io.lockstep.node.datadir.backup.EtcdStore;
import io.lockstep.node.raft.Identity;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.StoppedLog;
import io.lockstep.node.state.apply.ApplyException;
import io.lockstep.node.state.apply.ApplyListener;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.apply.StateConfig;
import io.lockstep.node.state.apply.StateLimits;
import io.lockstep.node.state.apply.StateOpenException;
import io.lockstep.node.state.apply.StoredState;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.storage.StorageException;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.failure.Reason;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.text.ShellWord;
import io.lockstep.proto.timeline.Relation;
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
public final class StoppedMember implements AutoCloseable {
    private final Path scratch;
    private final long clusterId;
    private final long memberId;
    private final ReplicatedState state;
    private boolean hasLog;
    private boolean refusesToStart;
    private StoppedLog.End logEnd = new StoppedLog.End(0, 0);
    private @Nullable History committed;

    private StoppedMember(Path scratch, long clusterId, long memberId) {
        this.scratch = scratch;
        this.clusterId = clusterId;
        this.memberId = memberId;
        Path copy = DataEntry.STATE.in(scratch);
        this.state = ReplicatedState.open(
                new StateConfig(copy, clusterId, 0, 0, List.of(), StateLimits.defaults()), ApplyListener.NOBODY);
    }

    /**
     * Reads a data directory that no node has open. Blocks.
     *
     * @param parent a directory with space for a copy of the data; {@link #close} deletes what is written there
     * @throws IOException with a one-line message for a person
     */
    public static StoppedMember read(Path directory, Path parent) throws IOException {
        if (Files.isDirectory(directory) && EtcdStore.isAt(directory)) {
            throw new IOException(directory + " holds data of etcd, which \"kv snapshot restore "
                    + ShellWord.of(directory) + "\" reads directly (docs/operate/backups.md)");
        }
        Closeable lock = DataDirectory.lockToRead(directory);
        try (lock) {
            Path scratch = Files.createTempDirectory(parent, "kv-backup");
            return replay(directory, scratch);
        } catch (StateOpenException | StorageException | UncheckedIOException e) {
            throw new IOException(Reason.of(e), e);
        }
    }

    /** Like {@link #read}, for a caller that holds the directory's lock. {@link #close} deletes {@code scratch}. */
    public static StoppedMember replay(Path directory, Path scratch) throws IOException {
        StoppedMember member = null;
        try {
            NativeCode.load(scratch);
            Optional<Path> decided = DataDirectory.decidedState(directory);
            Path copy = DataEntry.STATE.in(scratch);
            StoredState.copy(decided.orElse(DataEntry.STATE.in(directory)), copy);
            StoredState stored = StoredState.in(copy)
                    .orElseThrow(() -> new IOException(directory + " holds no member's data: check --data-dir"));
            member = new StoppedMember(scratch, stored.clusterId(), ownerOf(directory));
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
    public static StoppedMember ofBackup(Path files, long clusterId, Path scratch) throws IOException {
        StoppedMember member = new StoppedMember(scratch, clusterId, 0);
        try {
            member.state.install(files);
            return member;
        } catch (ApplyException e) {
            member.close();
            throw new IOException(Reason.of(e), e);
        }
    }

    /**
     * Returns the member id. Returns 0 instead of failing if the id's file is lost or damaged, because the data is
     * still worth saving.
     */
    private static long ownerOf(Path directory) throws IOException {
        try {
            return Identity.owner(directory).map(Identity.Owner::memberId).orElse(0L);
        } catch (RaftStartException damaged) {
            return 0;
        }
    }

    /** Applies the log to the copy of the state. Returns false if the member once had a log that is now missing. */
    private boolean apply(Path directory) throws IOException {
        StoppedLog log = new StoppedLog(directory, new GroupState(state, () -> 0));
        long covered = log.installSnapshot(clusterId);
        committed = history();
        if (log.exists()) {
            log.replay(covered, state.appliedTerm(), scratch, () -> committed = history());
        } else {
            log.salvage(covered, state.appliedTerm());
        }
        logEnd = log.end();
        refusesToStart = log.refusesToStart();
        return log.exists() || (covered == 0 && !log.wasWritten());
    }

    /** False if the member's log is missing, so that its newest writes may be missing too. */
    public boolean hasLog() {
        return hasLog;
    }

    /** See {@link StoppedLog#refusesToStart}. */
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
    public StoppedLog.End end() {
        return logEnd.index() >= state.appliedIndex() && logEnd.term() >= state.appliedTerm()
                ? logEnd
                : new StoppedLog.End(state.appliedTerm(), state.appliedIndex());
    }

    public SiteRecord site() {
        return state.site();
    }

    public History history() {
        return Relation.history(site(), revision());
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
            throw new IOException(Reason.of(e), e);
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
