package io.lockstep.node.backup;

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
 * The entries of etcd's log that its database does not contain yet. etcd answers a write once the log has it, and commits the database
 * every 100 ms, so after a crash the newest writes are only here.
 *
 * <p>The log only grows: an entry that a new leader overwrites stays in the file, and a later entry with the same or a lower index
 * cancels it. So a first pass finds those places, and a second one passes on the entries that stand.
 *
 * <p>All of them count, not only those up to the stored commit index. etcd does not wait for that number to reach the disk, so
 * acknowledged writes may lie behind it.
 */
final class EtcdLog {
    static final String ASK_ETCD = "start etcd on this directory, and restore a file from \"etcdctl snapshot save\"";

    /** The number of the file, and the index of its first entry. */
    private static final Pattern NAME = Pattern.compile("[0-7][0-9a-f]{15}-[0-7][0-9a-f]{15}\\.wal");

    private static final int METADATA = 1;
    private static final int ENTRY = 2;
    private static final int STATE = 3;
    private static final int SNAPSHOT = 5;
    /** A change of leader causes one at most. */
    private static final int MAX_OVERWRITES = 100_000;

    @FunctionalInterface
    interface Requests {
        void accept(long index, ByteString request) throws IOException;
    }

    /** The entry at this position cancels the earlier ones with this index or a higher one. */
    private record Overwrite(long position, long index) {}

    private final Path directory;
    private final long appliedIndex;
    private final List<Path> files;
    /** Both numbers rise from each to the next. */
    private final Deque<Overwrite> overwrites = new ArrayDeque<>();

    private long clusterId;
    private long entries;
    private long lastIndex;
    private long commitIndex;
    private long snapshotIndex;
    private long snapshotTerm;

    /**
     * Reads the log once.
     *
     * @param appliedIndex the last entry that the database contains
     * @throws BackupException the log is damaged, or does not reach from the database to its own commit index
     */
    EtcdLog(Path directory, long appliedIndex) throws IOException {
        this.directory = directory;
        this.appliedIndex = appliedIndex;
        this.files = needed(filesIn(directory));
        this.lastIndex = firstIndex(files.get(0)) - 1;
        EtcdSegments.read(files, this::note);
        long known = Math.max(appliedIndex, commitIndex);
        if (Math.max(lastIndex, snapshotIndex) < known) {
            throw missing("ends at entry " + lastIndex + ", but etcd had reached entry " + known);
        }
        if (commitIndex >= snapshotIndex && snapshotIndex > Math.max(appliedIndex, lastIndex)) {
            throw missing(
                    "continues after entry " + snapshotIndex + ", but the database ends at entry " + appliedIndex);
        }
    }

    /** The files of a log, in their order. */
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

    /** A running etcd holds a lock on the file that it writes. */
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

    private void note(long kind, Fields data) throws BackupException {
        if (kind == ENTRY) {
            noteEntry(data.number(3));
        } else if (kind == STATE) {
            commitIndex = Math.max(commitIndex, data.number(3));
        } else if (kind == METADATA) {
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

    /** Passes on the requests that follow the database, in their order. */
    void replay(Requests requests) throws IOException {
        EtcdSegments.read(files, new Replay(requests));
    }

    private final class Replay implements EtcdSegments.Records {
        private final Requests requests;
        private final Deque<Overwrite> ahead = new ArrayDeque<>(overwrites);
        private long position;
        private long reached = appliedIndex;

        Replay(Requests requests) {
            this.requests = requests;
        }

        @Override
        public void accept(long kind, Fields entry) throws IOException {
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
            // The other types change the members, and a new leader's first entry is empty.
            if (entry.number(1) == 0 && !entry.bytes(4).isEmpty()) {
                requests.accept(index, entry.bytes(4));
            }
        }

        /** A snapshot from a later leader cancels entries too. */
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
