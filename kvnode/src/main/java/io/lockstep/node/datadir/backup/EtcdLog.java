package io.lockstep.node.datadir.backup;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the entries of etcd's log that its database does not contain yet. etcd acknowledges a write once it is in the
 * log, and commits the database only every 100 ms. So after a crash the newest writes exist only in the log.
 *
 * <p>The log is append-only. An entry that a new leader overwrites stays in the file, and a later entry with the same
 * or a lower index cancels it. A first pass finds these overwrites, and a second pass replays the surviving entries.
 *
 * <p>All surviving entries are replayed, even beyond the stored commit index. etcd does not wait for that index to
 * reach the disk, so later entries may have been acknowledged.
 */
final class EtcdLog {
    static final String ASK_ETCD = "start etcd on this directory, and restore a file from \"etcdctl snapshot save\"";

    /** The name of a log file: its sequence number, and the index of its first entry. */
    private static final Pattern NAME = Pattern.compile("[0-7][0-9a-f]{15}-[0-7][0-9a-f]{15}\\.wal");

    private static final int METADATA = 1;
    private static final int ENTRY = 2;
    private static final int STATE = 3;
    private static final int SNAPSHOT = 5;
    /** A generous limit for the number of overwrites in the log: each change of leader causes at most one. */
    private static final int MAX_OVERWRITES = 100_000;

    @FunctionalInterface
    interface Requests {
        void accept(long index, ByteString request) throws IOException;
    }

    /** Notes that the entry at this position of the log cancels all earlier entries from this index on. */
    private record Overwrite(long position, long index) {}

    private final Path directory;
    private final long appliedIndex;
    private final List<Path> files;
    /** The overwrites that matter, in ascending order of both position and index. */
    private final Deque<Overwrite> overwrites = new ArrayDeque<>();

    private long clusterId;
    private long memberId;
    private long entries;
    private long lastTerm;
    private long lastIndex;
    private long commitIndex;
    private long snapshotIndex;
    private long snapshotTerm;

    /**
     * Makes the first pass over the log.
     *
     * @param appliedIndex the last entry that the database contains
     * @throws BackupException if the log is damaged, or lacks entries between the database and its own commit index
     */
    EtcdLog(Path directory, long appliedIndex) throws IOException {
        this.directory = directory;
        this.appliedIndex = appliedIndex;
        this.files = needed(filesIn(directory));
        this.lastIndex = firstIndex(files.get(0)) - 1;
        EtcdWalDecoder.read(files, this::note);
        long known = Math.max(appliedIndex, commitIndex);
        if (Math.max(lastIndex, snapshotIndex) < known) {
            throw missing("ends at entry " + lastIndex + ", but etcd had reached entry " + known);
        }
        if (commitIndex >= snapshotIndex && snapshotIndex > Math.max(appliedIndex, lastIndex)) {
            throw missing(
                    "continues after entry " + snapshotIndex + ", but the database ends at entry " + appliedIndex);
        }
    }

    /** Returns the files of a log in order. */
    static List<Path> filesIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(
                            file -> NAME.matcher(file.getFileName().toString()).matches())
                    .sorted()
                    .toList();
        }
    }

    /** Returns whether the file is locked. A running etcd locks the log file that it is writing. */
    static boolean isLocked(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            return channel.tryLock(0, Long.MAX_VALUE, true) == null;
        }
    }

    private List<Path> needed(List<Path> all) throws BackupException {
        int first = all.size() - 1;
        while (first > 0 && firstIndex(all.get(first)) - 1 > appliedIndex) {
            if (numberIn(all.get(first - 1), 0) != numberIn(all.get(first), 0) - 1) {
                throw missing("lacks the file before " + all.get(first).getFileName());
            }
            first--;
        }
        return all.subList(first, all.size());
    }

    private static long firstIndex(Path file) {
        return numberIn(file, 17);
    }

    private static long numberIn(Path file, int from) {
        return Long.parseLong(file.getFileName().toString().substring(from, from + 16), 16);
    }

    private void note(long kind, ProtobufFields data) throws BackupException {
        if (kind == ENTRY) {
            noteEntry(data.number(3));
            lastTerm = data.number(2);
        } else if (kind == STATE) {
            commitIndex = Math.max(commitIndex, data.number(3));
        } else if (kind == METADATA) {
            memberId = data.number(1);
            clusterId = data.number(2);
        } else if (kind != SNAPSHOT) {
            throw new BackupException(
                    "etcd's log in " + directory + " has a record of the unknown kind " + kind + ": " + ASK_ETCD);
        } else if (data.number(1) > snapshotIndex) {
            snapshotIndex = data.number(1);
            snapshotTerm = data.number(2);
        }
    }

    private void noteEntry(long index) throws BackupException {
        if (index <= lastIndex) {
            while (!overwrites.isEmpty() && overwrites.getLast().index() >= index) {
                overwrites.removeLast();
            }
            if (overwrites.size() == MAX_OVERWRITES) {
                throw new BackupException("etcd's log in " + directory + " was overwritten too often: " + ASK_ETCD);
            }
            overwrites.addLast(new Overwrite(entries, index));
        }
        lastIndex = index;
        entries++;
    }

    long clusterId() {
        return clusterId;
    }

    long memberId() {
        return memberId;
    }

    /** Returns the last entry. A snapshot from the leader stands for its last entry, if the database contains it. */
    EtcdDataReader.LogEnd end() throws IOException {
        boolean snapshotIsNewer = snapshotTerm > lastTerm || (snapshotTerm == lastTerm && snapshotIndex > lastIndex);
        if (snapshotIsNewer && snapshotIndex <= appliedIndex && (entries > 0 || snapshotIndex >= lastIndex)) {
            return new EtcdDataReader.LogEnd(snapshotTerm, snapshotIndex);
        }
        if (entries > 0 || lastIndex <= 0) {
            return new EtcdDataReader.LogEnd(lastTerm, Math.max(0, lastIndex));
        }
        // etcd has just begun a file, so the last entry is in an earlier one.
        EtcdLog longer = new EtcdLog(directory, lastIndex - 1);
        if (longer.entries == 0) {
            throw missing("lacks the file before " + files.get(0).getFileName());
        }
        return longer.end();
    }

    /** Passes the requests that the database lacks to the consumer, in log order. */
    void replay(Requests requests) throws IOException {
        EtcdWalDecoder.read(files, new Replay(requests));
    }

    private final class Replay implements EtcdWalDecoder.Records {
        private final Requests requests;
        private final Deque<Overwrite> ahead = new ArrayDeque<>(overwrites);
        private long position;
        private long reached = appliedIndex;

        Replay(Requests requests) {
            this.requests = requests;
        }

        @Override
        public void accept(long kind, ProtobufFields entry) throws IOException {
            if (kind != ENTRY) {
                return;
            }
            long index = entry.number(3);
            if (!stands(index, entry.number(2)) || index <= appliedIndex) {
                return;
            }
            if (index != reached + 1) {
                throw missing("lacks the entries " + (reached + 1) + " to " + (index - 1));
            }
            reached = index;
            // Skip membership changes, which have other types, and the empty first entry of a new leader.
            if (entry.number(1) == 0 && !entry.bytes(4).isEmpty()) {
                requests.accept(index, entry.bytes(4));
            }
        }

        /**
         * Returns whether the next log entry is still valid. A later leader may have overwritten it, or replaced it by
         * a snapshot.
         */
        private boolean stands(long index, long term) {
            if (!ahead.isEmpty() && ahead.getFirst().position() == position) {
                ahead.removeFirst();
            }
            position++;
            return (ahead.isEmpty() || index < ahead.getFirst().index())
                    && (index <= snapshotIndex || term >= snapshotTerm);
        }
    }

    private BackupException missing(String what) {
        return new BackupException("etcd's log in " + directory + " " + what
                + ", so acknowledged writes may be missing: copy the whole data directory while etcd is stopped, or use"
                + " another member's");
    }
}
