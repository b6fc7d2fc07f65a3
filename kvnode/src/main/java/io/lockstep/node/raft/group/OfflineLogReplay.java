package io.lockstep.node.raft.group;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.raft.RaftMetrics;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.StateMachine;
import io.lockstep.node.raft.bootstrap.DiskRollbackDetector;
import io.lockstep.node.raft.conversion.LogConversion;
import io.lockstep.node.raft.jraft.JRaftSystemProperties;
import io.lockstep.node.raft.log.GuardedLogStorage;
import io.lockstep.node.raft.log.LogSalvage;
import io.lockstep.node.raft.log.RequiredLogIndexes;
import io.lockstep.node.raft.log.StartupLogChecks;
import io.lockstep.node.raft.snapshot.SnapshotFiles;
import io.lockstep.proto.peer.RunRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Applies a stopped member's snapshot and log to its state, without starting a Raft group.
 *
 * <p>A member can't know which of the last entries in its log were committed, because the leader acknowledges a write
 * before the followers learn of the commit. This class therefore applies all entries. That may include uncommitted
 * entries. The client of such a write got either no response, or a response saying that the outcome is unknown.
 */
public final class OfflineLogReplay {
    /** The last entry of a log. Raft compares two logs by its term first, and only then by its index. */
    public record End(long term, long index) {}

    private final Path directory;
    private final StateMachine state;
    private End end = new End(0, 0);
    private long snapshotIndex;
    private boolean refusesToStart;
    private boolean endsBeforeState;

    /** @param directory the member's data directory, which is only read */
    public OfflineLogReplay(Path directory, StateMachine state) {
        this.directory = directory;
        this.state = state;
    }

    /** Whether the directory has a log at all. */
    public boolean exists() {
        return Files.isDirectory(DataDirEntry.LOG.in(directory));
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(DataDirEntry.LOG.in(directory))) {
            return files.toList();
        }
    }

    /** Whether the member has ever opened a log, which leaves the watermark file next to it. */
    public boolean wasWritten() {
        return DataDirEntry.LOG_MARK.isIn(directory);
    }

    /** Returns the member's boot history; empty if its file is damaged. The data is then still worth saving. */
    public static Optional<RunRecord> bootsIn(Path directory) {
        try {
            return Optional.of(DiskRollbackDetector.read(DataDirEntry.RUNS.in(directory)));
        } catch (RaftStartException damaged) {
            return Optional.empty();
        }
    }

    /** Installs the newest snapshot if the state is older. Returns the last entry that the state then covers. */
    public long installSnapshot(long clusterId) throws IOException {
        Optional<Path> newest = SnapshotFiles.newestIn(DataDirEntry.SNAPSHOT.in(directory));
        snapshotIndex = newest.map(SnapshotFiles::indexOf).orElse(0L);
        if (newest.isPresent()) {
            end = new End(termOf(newest.get()), snapshotIndex);
        }
        if (snapshotIndex > state.appliedIndex()) {
            new SnapshotFiles(clusterId, 0).verify(newest.orElseThrow());
            state.install(SnapshotFiles.checkpointIn(newest.orElseThrow()));
        }
        return Math.max(snapshotIndex, state.appliedIndex());
    }

    /** Returns 0 if the snapshot's metadata is unreadable, since the state may be usable without it. */
    private static long termOf(Path snapshot) {
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        Path file = snapshot.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE);
        try {
            return table.loadFromFile(file.toString()) && table.hasMeta()
                    ? table.getMeta().getLastIncludedTerm()
                    : 0;
        } catch (IOException damaged) {
            return 0;
        }
    }

    /**
     * Applies the entries after {@code covered}.
     *
     * @param appliedTerm the term of the state's last entry
     * @param scratch an empty directory. It gets a copy of the log, because opening or converting a log writes to it
     * @param atCommitted runs right after the replay has applied the last entry that the member itself had applied; not
     *     at all if the state already covered that entry
     * @throws IOException if the log is damaged
     */
    public void replay(long covered, long appliedTerm, Path scratch, Runnable atCommitted) throws IOException {
        try {
            JRaftSystemProperties.apply();
            Path copy = copyTo(scratch);
            LogConversion.convertCopy(copy, covered);
            GuardedLogStorage log = GuardedLogStorage.open(copy, () -> 0, 0, RaftMetrics.NONE, broken -> {});
            try {
                if (!isSuperseded(log, appliedTerm)) {
                    apply(log, covered, atCommitted);
                }
                check(log, covered);
            } finally {
                log.shutdown();
            }
        } catch (RaftStartException e) {
            throw damaged(String.valueOf(e.getMessage())
                    .replace(". " + StartupLogChecks.RESTORE, "")
                    .replace(scratch.toString(), DataDirEntry.RAFT.in(directory).toString()));
        }
    }

    private void check(GuardedLogStorage log, long covered) {
        // A log may end before a snapshot that the leader has sent, but then it is not a new one.
        long last = StartupLogChecks.expectedEnd(log);
        boolean isNew = last == 0 && log.getFirstLogIndex() <= 1;
        endsBeforeState = last < covered && (isNew || covered > snapshotIndex);
        try {
            StartupLogChecks.check(
                    log, DataDirEntry.VOTE.in(directory), new RequiredLogIndexes(covered, snapshotIndex, true));
        } catch (RaftStartException refused) {
            refusesToStart = true;
        }
    }

    /**
     * Whether the replayed log lacks entries that the state has already applied. If so, any number of later entries may
     * be missing too. Releases before 0.6.0 could leave such a log: when they refused to start because the log was
     * lost, they created an empty log in its place.
     */
    public boolean endsBeforeState() {
        return endsBeforeState;
    }

    /** Whether a node would refuse the log that was replayed: it may lack applied entries, or its vote file. */
    public boolean refusesToStart() {
        return refusesToStart;
    }

    /**
     * Returns the last entry of the snapshot and the log that were read. The state can't supply this, because it
     * applies neither a leader's first entry nor configuration changes.
     */
    public End end() {
        return end;
    }

    /**
     * Whether the log is outdated. That happens if the member installed a snapshot from a later leader, and stopped
     * before it had discarded its own conflicting entries.
     */
    private boolean isSuperseded(GuardedLogStorage log, long appliedTerm) {
        LogEntry entry = state.appliedIndex() == 0 ? null : log.getEntry(state.appliedIndex());
        return entry != null && entry.getId().getTerm() != appliedTerm;
    }

    private void apply(GuardedLogStorage log, long covered, Runnable atCommitted) throws IOException {
        long last = StartupLogChecks.expectedEnd(log);
        LogEntry newest = last < Math.max(covered, 1) ? null : log.getEntry(last);
        if (newest != null) {
            end = new End(newest.getId().getTerm(), last);
        }
        long committed = log.notedApplied();
        for (long index = covered + 1; index <= last; index++) {
            LogEntry entry = log.getEntry(index);
            if (entry == null) {
                throw damaged("entry " + index + " of " + last + " is missing or unreadable");
            }
            apply(entry);
            if (index == committed) {
                state.endOfBatch();
                atCommitted.run();
            }
        }
        state.endOfBatch();
    }

    private void apply(LogEntry entry) {
        if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
            state.apply(entry.getId().getIndex(), entry.getId().getTerm(), entry.getData());
        }
    }

    /** Like {@link #replay}, but applies the intact part of a log that was set aside as damaged, if there is one. */
    public void salvage(long covered, long appliedTerm) throws IOException {
        if (LogSalvage.canRead(DataDirEntry.DAMAGED_LOG.in(directory))) {
            long term = covered == snapshotIndex ? Math.max(end.term(), appliedTerm) : appliedTerm;
            LogSalvage.read(DataDirEntry.DAMAGED_LOG.in(directory), new LogId(covered, term), this::apply);
            state.endOfBatch();
        }
    }

    private Path copyTo(Path scratch) throws IOException {
        Path copy = Files.createDirectory(scratch.resolve(DataDirEntry.LOG.fileName()));
        for (Path file : files()) {
            Files.copy(file, copy.resolve(file.getFileName()));
        }
        if (DataDirEntry.LOG_MARK.isIn(directory)) {
            Files.copy(DataDirEntry.LOG_MARK.in(directory), scratch.resolve(DataDirEntry.LOG_MARK.fileName()));
        }
        return copy;
    }

    private IOException damaged(String what) throws IOException {
        List<Path> files = files();
        Path log = DataDirEntry.LOG.in(directory);
        String ofWholeLog = LogSalvage.canRead(log) && !DataDirEntry.DAMAGED_LOG.isIn(directory)
                ? log + " to " + DataDirEntry.DAMAGED_LOG.in(directory)
                        + " and try again, which may lose the writes after the damage"
                : log + " away and try again, which after a crash loses up to an hour of writes";
        String advice = files.stream()
                .filter(file -> files.size() > 1
                        && what.contains(file.toString())
                        && file.toFile().length() == 0)
                .findAny()
                .map(empty -> "the empty file " + empty + " away and try again")
                .orElse(ofWholeLog);
        return new IOException("the log in " + DataDirEntry.RAFT.in(directory) + " is damaged: " + what
                + ". Use another member if one is left." + " Otherwise move " + advice);
    }
}
