package io.lockstep.node.raft.conversion;

import com.alipay.sofa.jraft.entity.LogEntry;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.log.DamagedLogException;
import io.lockstep.node.raft.log.SegmentLog;
import io.lockstep.node.raft.log.StartupLogChecks;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.file.FreeSpace;
import io.lockstep.proto.file.PosixFiles;
import io.lockstep.proto.text.ByteSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a {@link RocksLog} with segment files in the same directory, while nothing else has the log open.
 *
 * <p><b>Rule.</b> As long as RocksDB's file {@code CURRENT} exists, RocksDB holds the log, and any segments are an
 * unfinished copy. Releases 0.4.0 to 0.8.0 followed the same rule when they copied the log in the background, so this
 * class also completes what they have left half done. The steps are:
 *
 * <ol>
 *   <li>Check the free space, and remove an append that a power cut has interrupted.
 *   <li>Delete any segments, and copy the entries into new ones. Each append is synced.
 *   <li>Make the releases that can't read segments refuse the data directory. They would create an empty log.
 *   <li>Delete {@code CURRENT}, and sync the directory. From now on, the segments hold the log.
 *   <li>Delete RocksDB's other files.
 * </ol>
 *
 * <p><b>Why it is safe.</b> After a crash before step 4, the old log is whole, and the next start repeats the copy.
 * After a later crash, the copy is whole, and the next start deletes the remaining files.
 */
public final class LogConversion {
    private static final Logger LOG = LoggerFactory.getLogger(LogConversion.class);

    /** Limits the data of one append, and so the memory that the copy needs. */
    static final int APPEND_BYTES = 1 << 20;

    private static final int APPEND_ENTRIES = 10_000;

    private final Path directory;
    private final Runnable excludeOldReleases;
    private final Runnable afterStep;

    /** @param afterStep runs after each change on disk, so that a test can crash there */
    LogConversion(Path directory, Runnable excludeOldReleases, Runnable afterStep) {
        this.directory = directory;
        this.excludeOldReleases = excludeOldReleases;
        this.afterStep = afterStep;
    }

    /**
     * Converts a starting member's log, if it has the old format. Blocks.
     *
     * @param coveredIndex the last entry that the caller can do without, because a snapshot or the state contains it
     * @param excludeOldReleases durably makes releases before 0.4.0 refuse the data directory
     * @throws RaftStartException if the log is damaged; the old log then stays
     * @throws IOException if the disk has too little space, or fails
     */
    public static void convert(Path directory, long coveredIndex, Runnable excludeOldReleases)
            throws IOException, RaftStartException {
        if (RocksLog.isIn(directory)) {
            LOG.info("the Raft log in {} has an old format, and is converted before this member starts", directory);
        }
        new LogConversion(directory, excludeOldReleases, () -> {}).run(coveredIndex);
    }

    /** Like {@link #convert}, for the copy of a log in the scratch folder of an offline command. */
    public static void convertCopy(Path directory, long coveredIndex) throws IOException, RaftStartException {
        new LogConversion(directory, () -> {}, () -> {}).run(coveredIndex);
    }

    void run(long coveredIndex) throws IOException, RaftStartException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try {
            if (RocksLog.isIn(directory)) {
                requireSpace();
                copyOldLog(coveredIndex);
            }
            if (SegmentLog.isIn(directory) && !RocksLog.filesIn(directory).isEmpty()) {
                deleteOldLog();
            }
        } catch (DamagedLogException e) {
            throw StartupLogChecks.refusedAsDamaged(e);
        }
    }

    /** The old log is not compressed, so its copy has about the same size. An unfinished copy is deleted first. */
    private void requireSpace() throws IOException {
        long neededBytes = bytesOf(RocksLog.filesIn(directory)) - bytesOf(SegmentLog.filesIn(directory));
        if (!FreeSpace.fits(directory, neededBytes)) {
            throw new IOException("the Raft log has an old format, and its conversion needs "
                    + ByteSize.of(neededBytes + FreeSpace.MARGIN_BYTES) + " of free space in " + directory
                    + ", which has " + ByteSize.of(directory.toFile().getUsableSpace())
                    + ": free some space on that disk, and try again");
        }
    }

    private static long bytesOf(List<Path> files) {
        return files.stream().mapToLong(file -> file.toFile().length()).sum();
    }

    private void copyOldLog(long coveredIndex) throws IOException {
        long marked = StartupLogChecks.watermarkIndexOf(directory);
        long tornBytes = TornWalTailRepair.removeTorn(directory, marked);
        if (tornBytes > 0) {
            LOG.warn(SegmentLog.TORN, tornBytes);
        }
        afterStep.run();
        try (RocksLog old = new RocksLog(directory)) {
            // An old release that finds no RocksDB creates an empty one, even if it then refuses to start.
            if (old.last() == 0 && SegmentLog.isIn(directory)) {
                return;
            }
            if (old.last() < marked) {
                throw new DamagedLogException(directory + " ends at entry " + old.last()
                        + ", but was synchronised up to " + marked + ": its tail is lost");
            }
            long first = firstToCopy(old, coveredIndex);
            try (SegmentLog copy = SegmentLog.create(directory, first, SegmentLog.SEGMENT_BYTES)) {
                afterStep.run();
                copyEntries(old, copy);
            } catch (IOException e) {
                SegmentLog.delete(directory);
                throw e;
            }
        }
    }

    /**
     * Leaves out an unreadable entry that is not needed, with all entries before it. Old releases started with such a
     * log, and a power cut can leave one: it may undo a truncation, but not the deletion of a file of large entries.
     */
    private static long firstToCopy(RocksLog old, long coveredIndex) {
        for (long index = Math.min(coveredIndex, old.last()); index >= old.first(); index--) {
            try {
                old.read(index);
            } catch (IOException unreadable) {
                LOG.warn("entries up to {} are not needed, and are not converted: {}", index, unreadable.getMessage());
                return index + 1;
            }
        }
        return old.first();
    }

    /**
     * The last entry gets an append of its own. A start treats damage in the last append as the effect of a power cut,
     * unless the watermark covers it, and the watermark may be too low. That must not cost acknowledged entries.
     */
    private void copyEntries(RocksLog old, SegmentLog copy) throws IOException {
        List<LogEntry> entries = new ArrayList<>();
        long bytes = 0;
        for (long index = copy.first(); index <= old.last(); index++) {
            LogEntry entry = old.read(index);
            entries.add(entry);
            bytes += entry.getData() == null ? 0 : entry.getData().remaining();
            if (bytes >= APPEND_BYTES || entries.size() == APPEND_ENTRIES || index >= old.last() - 1) {
                copy.append(entries);
                afterStep.run();
                entries.clear();
                bytes = 0;
            }
        }
    }

    private void deleteOldLog() throws IOException {
        // This refuses an unfinished copy whose original has lost its file CURRENT.
        SegmentLog.open(directory, StartupLogChecks.watermarkIndexOf(directory), SegmentLog.SEGMENT_BYTES)
                .close();
        excludeOldReleases.run();
        afterStep.run();
        Files.deleteIfExists(directory.resolve(RocksLog.CURRENT));
        afterStep.run();
        PosixFiles.sync(directory);
        for (Path file : RocksLog.filesIn(directory)) {
            DurableFiles.delete(file);
            afterStep.run();
        }
    }
}
