package io.lockstep.node.base.layout;

import static io.lockstep.node.base.layout.DataDirEntry.Trait.OF_THE_LOG;
import static io.lockstep.node.base.layout.DataDirEntry.Trait.STAYS;
import static io.lockstep.node.base.layout.DataDirEntry.Trait.WRITTEN_BY_RESTORE;

import io.lockstep.proto.file.DurableFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The table of all files and folders in a data directory. {@code docs/operate/data-directory.md} says what each holds.
 * The names are part of the stored format, and can't change.
 */
public enum DataDirEntry {
    LOCK("LOCK", STAYS),
    /** A file in the place of etcd's folder, so that etcd refuses the directory. */
    GUARD("member", STAYS, WRITTEN_BY_RESTORE),
    FORMAT("FORMAT"),
    EMBEDDED("EMBEDDED", STAYS),
    BOOTSTRAPPED("BOOTSTRAPPED"),
    /** The operator's word that this member may bootstrap an empty cluster next to its archive. */
    START_EMPTY("START_EMPTY"),
    JOIN("JOIN"),
    REJOIN("REJOIN", STAYS),
    RESTORING("RESTORING"),
    RESTORED("RESTORED", WRITTEN_BY_RESTORE),
    RECOVERING("RECOVERING", STAYS),
    RECOVERED("RECOVERED"),
    FORCED("FORCED"),
    NEXT("NEXT"),

    RAFT("raft"),
    LOG("raft/log", OF_THE_LOG),
    /** The sync watermark: how much of the log is on disk. */
    LOG_MARK("raft/log.mark", OF_THE_LOG),
    DAMAGED_LOG("raft/log.damaged", OF_THE_LOG),
    SNAPSHOT("raft/snapshot", OF_THE_LOG),
    REVISION_AGES("raft/revision-ages", OF_THE_LOG),
    LEASE_AGES("raft/lease-ages", OF_THE_LOG),
    MEMBER_HEAPS("raft/member-heaps", OF_THE_LOG),
    /** The members' boot ids, which reveal a disk that was rolled back. */
    RUNS("raft/runs", OF_THE_LOG),
    VOTE("raft/vote"),
    /** The marker file of the cluster's bootstrap. */
    FOUNDING("raft/founding"),
    REFUSED("raft/refused"),
    FORMER("raft/former"),

    STATE("state", WRITTEN_BY_RESTORE),
    STATE_FORMAT("state/FORMAT"),
    STATE_CURRENT("state/CURRENT"),

    BACKUP("backup", WRITTEN_BY_RESTORE),
    ANSWERS("answers"),
    FIXTURES("fixtures", STAYS),
    NATIVE("native", STAYS, WRITTEN_BY_RESTORE),
    LOST_AND_FOUND("lost+found", STAYS);

    /** What the commands that rebuild a directory do with an entry. */
    public enum Trait {
        /** A recovery leaves it in place. It moves all other entries of the top level into a subfolder. */
        STAYS,
        /** A restore may create it, and deletes it if the restore is incomplete. */
        WRITTEN_BY_RESTORE,
        /** It is deleted when the member continues alone, with a new log. */
        OF_THE_LOG
    }

    /** The name prefix of a folder into which {@code kv recover} has moved old data. */
    public static final String BEFORE_RECOVERY = "before-recovery-";

    /** The only folder in a data directory of etcd. */
    public static final String OF_ETCD = "member";

    private final String path;
    private final Set<Trait> traits;

    DataDirEntry(String path, Trait... traits) {
        this.path = path;
        this.traits = Set.of(traits);
    }

    /** Returns the top-level entry that this file is, or will become once it is completely written. */
    public static Optional<DataDirEntry> named(Path file) {
        return Stream.of(values())
                .filter(entry -> !entry.path.contains("/") && entry.isNameOf(file))
                .filter(entry -> entry != GUARD || !Files.isDirectory(file))
                .findAny();
    }

    public static List<DataDirEntry> with(Trait trait) {
        return Stream.of(values()).filter(entry -> entry.has(trait)).toList();
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** The last part of the entry's path. */
    public String fileName() {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    boolean isNameOf(Path file) {
        return file.endsWith(fileName()) || file.endsWith(fileName() + DurableFiles.UNFINISHED);
    }

    public Path in(Path dataDirectory) {
        return dataDirectory.resolve(path);
    }

    /** The entry's path while it is being written. */
    public Path unfinishedIn(Path dataDirectory) {
        return dataDirectory.resolve(path + DurableFiles.UNFINISHED);
    }

    public boolean isIn(Path dataDirectory) {
        return Files.exists(in(dataDirectory));
    }
}
