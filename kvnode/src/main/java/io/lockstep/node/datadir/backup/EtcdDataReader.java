package io.lockstep.node.datadir.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.proto.log.Command;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the data of an etcd without changing it: a snapshot file, or the data directory of a stopped member with its
 * database and log. Damaged or missing data causes a {@link BackupException}.
 */
public final class EtcdDataReader implements Closeable {
    private static final int HEAD_BYTES = 32;

    /** How to treat the SHA-256 at the end of a file. A database that was copied from a data directory has none. */
    public enum Digest {
        REQUIRED,
        CHECKED_IF_PRESENT,
        IGNORED
    }

    /** The last entry of a log. Of two logs, Raft prefers the one with the higher term, and then the higher index. */
    public record LogEnd(long term, long index) {}

    private final Path path;
    private final EtcdDatabase database;
    private @Nullable EtcdLog log;

    private EtcdDataReader(Path path, EtcdDatabase database) {
        this.path = path;
        this.database = database;
    }

    /** Returns whether the file or directory looks like etcd's data, intact or not. */
    public static boolean isAt(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            Path member = memberIn(path);
            if (!Files.isExecutable(member)) {
                throw new AccessDeniedException(member.toString());
            }
            return Files.exists(member.resolve("snap")) || Files.exists(member.resolve("wal"));
        }
        if (!Files.isRegularFile(path)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(path)) {
            return BoltFile.begins(in.readNBytes(HEAD_BYTES));
        }
    }

    /** Returns etcd's directory "member". The operator may name either it or the data directory that contains it. */
    private static Path memberIn(Path directory) {
        return Files.isDirectory(directory.resolve(DataDirEntry.OF_ETCD))
                ? directory.resolve(DataDirEntry.OF_ETCD)
                : directory;
    }

    /** Opens the data, and checks the SHA-256 of a file or the log of a directory. */
    public static EtcdDataReader open(Path path, Digest digest, ReadProgressListener listener) throws IOException {
        boolean isDirectory = Files.isDirectory(path);
        EtcdDataReader reader =
                new EtcdDataReader(path, isDirectory ? databaseIn(memberIn(path)) : EtcdDatabase.open(path));
        try {
            if (isDirectory) {
                reader.openLog(listener);
            } else {
                reader.checkFile(digest, listener);
            }
            return reader;
        } catch (IOException | RuntimeException e) {
            reader.close();
            throw e;
        }
    }

    private static EtcdDatabase databaseIn(Path member) throws IOException {
        Path file = member.resolve("snap").resolve("db");
        if (Files.notExists(file)) {
            throw new BackupException(
                    "etcd's database " + file + " is missing: copy the whole data directory, or use another member's");
        }
        List<Path> log = EtcdLog.filesIn(member.resolve("wal"));
        if (log.isEmpty()) {
            throw new BackupException("etcd's log is missing in " + member.resolve("wal")
                    + ", and the newest writes may be only there: copy or link it there (see etcd's --wal-dir). To do"
                    + " without them, restore " + file + " with --skip-hash-check");
        }
        if (EtcdLog.isLocked(log.get(log.size() - 1))) {
            throw new BackupException(
                    member + " is in use by a running etcd: stop it, or restore a file from \"etcdctl snapshot save\"");
        }
        return EtcdDatabase.open(newest(file));
    }

    /**
     * Returns the newest database. A member may have stopped after it received the leader's database and before it
     * installed it. A received database is named after its index.
     */
    private static Path newest(Path file) throws IOException {
        try (EtcdDatabase own = EtcdDatabase.open(file);
                Stream<Path> all = Files.list(file.resolveSibling(""))) {
            Path applied = file.resolveSibling("%016x.snap.db".formatted(own.appliedIndex()));
            return all.filter(other -> other.getFileName().toString().matches("[0-9a-f]{16}\\.snap\\.db"))
                    .filter(received -> received.compareTo(applied) > 0)
                    .max(Comparator.naturalOrder())
                    .orElse(file);
        }
    }

    private void openLog(ReadProgressListener listener) throws IOException {
        listener.progress("checking the log", 0, 0);
        log = new EtcdLog(memberIn(path).resolve("wal"), database.appliedIndex());
        int members = database.members().size();
        if (members > 1) {
            listener.warning(path + " is from one of " + members + " members of etcd, and lacks what the others"
                    + " accepted without it: let \"kv recover\" choose among the directories, restore all new"
                    + " members from that one, and name them all in --initial-cluster");
        }
    }

    private void checkFile(Digest digest, ReadProgressListener listener) throws IOException {
        if (database.hasDigest()) {
            if (digest != Digest.IGNORED) {
                database.checkDigest(listener);
            }
            return;
        }
        String bare =
                path + " is a database of etcd without a SHA-256, as in a data directory, and lacks the writes that"
                        + " are only in etcd's log";
        if (digest == Digest.REQUIRED) {
            throw new BackupException(
                    bare + ": name the data directory instead, or accept their loss with --skip-hash-check");
        }
        listener.warning(bare);
    }

    public EtcdDatabase database() {
        return database;
    }

    /** Returns etcd's cluster id, or 0 for a snapshot file, which does not contain it. */
    public long clusterId() {
        return log == null ? 0 : log.clusterId();
    }

    /** Returns the id of the member that wrote the directory, or 0 for a snapshot file. */
    public long memberId() {
        return log == null ? 0 : log.memberId();
    }

    /** Returns where the directory's log ends. Both numbers are 0 for a snapshot file. */
    public LogEnd logEnd() throws IOException {
        return log == null ? new LogEnd(0, 0) : log.end();
    }

    /**
     * Passes the commands that are only in the log to the consumer.
     *
     * @param commands executes each command; it throws {@link IllegalArgumentException} if it can't do so as etcd did
     */
    public void replay(Consumer<Command> commands) throws IOException {
        if (log == null) {
            return;
        }
        log.replay((index, request) -> {
            try {
                EtcdRequestConverter.command(request, clusterId() + "/" + index).ifPresent(commands);
            } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
                throw new BackupException("entry " + index + " of etcd's log in " + path
                        + " can only be applied by etcd (" + e.getMessage() + "): " + EtcdLog.ASK_ETCD);
            }
        });
    }

    @Override
    public void close() throws IOException {
        database.close();
    }
}
