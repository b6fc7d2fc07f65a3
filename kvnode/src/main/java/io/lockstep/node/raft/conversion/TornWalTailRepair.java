package io.lockstep.node.raft.conversion;

import io.lockstep.node.raft.log.DamagedLogException;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Repairs a Raft log in RocksDB after a power cut, by removing the torn append at the end of its write-ahead log.
 *
 * <p>The disk may have stored any of that append's pages: the file ends early, or it has its full length with zeros or
 * old data in between. RocksDB treats the second case as corruption and refuses to open the log.
 *
 * <p>The append was never acknowledged. One thread appends to the log, and syncs each write before it reports the
 * entries and before it makes the next write. So only the last write can be unsynced, and a damaged write is that last
 * write if
 *
 * <ul>
 * <li>it is in the newest file: RocksDB begins a new file between two writes, never inside one;
 * <li>no later write follows it, which would prove that it was synced;
 * <li>the log without it still has every entry up to the sync watermark in {@code log.mark}.
 * </ul>
 *
 * <p>In all other cases the file stays as it is, and the log must not be opened. After a power cut the watermark may be
 * too low. So the log is also compared with the state and the snapshot once it is open. Only the removal of old entries
 * is written without a sync. Losing it with the append is harmless, because it is repeated at each start.
 */
final class TornWalTailRepair {
    private static final Pattern WAL = Pattern.compile("\\d+\\.log");
    private static final Pattern DATA = Pattern.compile("\\d+\\.(log|sst)|CURRENT|IDENTITY|MANIFEST-.*|OPTIONS-.*");

    private TornWalTailRepair() {}

    /**
     * Removes an interrupted append from the end of the log. The log must not be open.
     *
     * @param synchronisedEntry the last entry that is known to be synced to disk
     * @return the size of the removed append, or 0 if there was none
     * @throws DamagedLogException if the log must not be opened; it is then unchanged
     */
    static long removeTorn(Path directory, long synchronisedEntry) throws IOException {
        Optional<Path> newest = newestFile(directory);
        if (newest.isEmpty()) {
            return 0;
        }
        Path file = newest.get();
        WalScan.Outcome found = WalScan.read(file);
        if (found.isWhole()) {
            return 0;
        }
        if (found.continuesAfterDamage()) {
            throw new DamagedLogException(file + " is damaged at byte " + found.wholeBytes()
                    + ", and later writes prove that this part had been synchronised");
        }
        long last = lastEntryBefore(file, found.wholeBytes());
        if (last < synchronisedEntry) {
            throw new DamagedLogException(file + " is damaged or cut after entry " + last
                    + ", but was synchronised up to " + synchronisedEntry + ": its tail is lost");
        }
        cut(file, found.wholeBytes());
        return found.bytes() - found.wholeBytes();
    }

    private static void cut(Path file, long bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(bytes);
            channel.force(true);
        }
    }

    private static Optional<Path> newestFile(Path directory) throws IOException {
        return filesIn(directory).stream()
                .filter(file -> WAL.matcher(file.getFileName().toString()).matches())
                .max(Comparator.comparingLong(TornWalTailRepair::number));
    }

    private static long number(Path file) {
        String name = file.getFileName().toString();
        return Long.parseLong(name.substring(0, name.indexOf('.')));
    }

    /**
     * Returns the last entry before the damage. It opens a truncated copy of the log, because on some damaged files
     * RocksDB loops forever in every recovery mode.
     */
    private static long lastEntryBefore(Path damaged, long wholeBytes) throws IOException {
        Path log = damaged.resolveSibling("before-damage");
        DurableFiles.delete(log); // left by an interrupted start
        Files.createDirectory(log);
        try {
            for (Path file : filesIn(damaged.resolveSibling(""))) {
                Path copy = log.resolve(file.getFileName());
                if (file.getFileName().equals(damaged.getFileName())) {
                    copyStart(file, wholeBytes, copy);
                } else if (DATA.matcher(file.getFileName().toString()).matches()) {
                    PosixFiles.linkOrCopy(file, copy);
                }
            }
            try (RocksLog shortened = new RocksLog(log)) {
                return shortened.last();
            }
        } finally {
            DurableFiles.delete(log);
        }
    }

    private static void copyStart(Path file, long bytes, Path copy) throws IOException {
        try (FileChannel from = FileChannel.open(file, StandardOpenOption.READ);
                FileChannel to = FileChannel.open(copy, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            long copied = 0;
            while (copied < bytes) {
                copied += from.transferTo(copied, bytes - copied, to);
            }
        }
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }
}
