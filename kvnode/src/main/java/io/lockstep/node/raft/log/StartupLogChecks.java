package io.lockstep.node.raft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * Checks at startup that the log has lost no entries, by comparing it with all other data on disk that shows how long
 * the log was.
 *
 * <p>A member must not vote if it has lost entries that it had acknowledged. Its vote could help to elect a leader that
 * lacks those entries, and acknowledged writes would then be lost.
 */
public final class StartupLogChecks {
    /** The advice in error messages about a member that must not start with its disk. */
    public static final String RESTORE =
            "This member must not start with this disk. While a majority of the others is healthy:"
                    + " replace it with \"kv recover --config-file FILE --endpoints HOST:PORT\"."
                    + " Otherwise keep the directory, and see docs/operate/recovery.md";

    private StartupLogChecks() {}

    /**
     * Refuses to start a member whose whole log is lost. Call it before opening the log, because opening would create
     * an empty log. A backup or a recovery would mistake that empty log for the member's real log, and it would hide
     * the original files if an operator puts them back.
     *
     * @param coveredIndex the last entry in the state or the newest snapshot
     */
    public static void requireNotLost(Path directory, long coveredIndex) throws IOException, RaftStartException {
        long last = SegmentLog.isIn(directory) ? 0 : Math.max(coveredIndex, watermarkIndexOf(directory));
        if (last > 0) {
            throw refused("the Raft log can't be opened: " + directory
                    + " has lost its files, which held entries up to " + last + " or later");
        }
    }

    /** Returns the last entry that is known to have been synced, for a log that is not open; 0 if none is known. */
    public static long watermarkIndexOf(Path directory) throws IOException {
        Path file = directory.resolveSibling(DataDirEntry.LOG_MARK.fileName());
        if (!Files.exists(file)) {
            return 0;
        }
        try (SyncWatermark watermark = SyncWatermark.open(file)) {
            return watermark.index();
        }
    }

    public static RaftStartException refusedAsDamaged(DamagedLogException damage) {
        return refused("the Raft log can't be opened: " + damage.getMessage());
    }

    public static void check(GuardedLogStorage log, Path voteDirectory, RequiredLogIndexes required)
            throws RaftStartException {
        OptionalLong storedTerm = storedTerm(voteDirectory);
        if (log.isEmpty()
                && required.stateAppliedIndex() == 0
                && required.snapshotIndex() == 0
                && log.watermarkIndex() == 0) {
            return;
        }
        if (storedTerm.isEmpty()) {
            throw refused("there is a log, a snapshot or state, but no vote file in " + voteDirectory
                    + ": it would be possible to vote twice in one term");
        }
        checkLength(log, required);
        checkEntries(log, required, storedTerm.getAsLong());
    }

    /** The last entry that the log has, or that it had before a snapshot replaced all entries. */
    public static long expectedEnd(GuardedLogStorage log) {
        return Math.max(log.getLastLogIndex(), log.watermarkIndex());
    }

    private static void checkLength(GuardedLogStorage log, RequiredLogIndexes required) throws RaftStartException {
        long last = Math.max(log.getLastLogIndex(), log.getFirstLogIndex() - 1);
        long covered = required.snapshotInstalled() ? Math.max(last, required.snapshotIndex()) : last;
        if (covered < required.stateAppliedIndex()) {
            throw refused("the log ends at entry " + last + ", but the state holds entries up to "
                    + required.stateAppliedIndex() + ": the tail of the log is lost");
        }
        if (covered < required.snapshotIndex()) {
            throw refused("the log ends at entry " + last + ", but this member saved a snapshot up to "
                    + required.snapshotIndex() + ": the tail of the log is lost");
        }
        if (log.getFirstLogIndex() > required.snapshotIndex() + 1) {
            throw refused("the log begins at entry " + log.getFirstLogIndex() + ", but the newest snapshot ends at "
                    + required.snapshotIndex()
                    + ": the entries between them are missing. If a file of the log was moved"
                    + " away, put it back. If not, they are lost");
        }
    }

    /**
     * Reads the entries that will be replayed, because a missing or damaged one must be found before this member votes.
     */
    private static void checkEntries(GuardedLogStorage log, RequiredLogIndexes required, long storedTerm)
            throws RaftStartException {
        long last = log.getLastLogIndex();
        long from = Math.max(log.getFirstLogIndex(), Math.min(required.stateAppliedIndex(), Math.max(last - 1, 0)) + 1);
        for (long index = from; index <= last; index++) {
            LogEntry entry = log.getEntry(index);
            if (entry == null) {
                throw refused("entry " + index + " of the log (which ends at " + last + ") is missing or unreadable");
            }
            if (entry.getId().getTerm() > storedTerm) {
                throw refused("entry " + index + " of the log is of term "
                        + entry.getId().getTerm() + ", but the vote file ends with term " + storedTerm
                        + ": the vote file is an old one");
            }
        }
    }

    private static OptionalLong storedTerm(Path voteDirectory) throws RaftStartException {
        try {
            return VoteFile.term(voteDirectory);
        } catch (IOException e) {
            throw refused("the vote file in " + voteDirectory + " can't be read: " + ExceptionMessages.of(e));
        }
    }

    private static RaftStartException refused(String what) {
        return RaftStartException.permanent(what + ". " + RESTORE);
    }
}
