package io.lockstep.node.serve.upkeep;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.state.apply.StateSizes;
import io.lockstep.proto.file.FreeSpace;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Measures the space on the disks that contain the data directory. If {@code raft/} and {@code state/} are on different
 * file systems, a Raft snapshot cannot use hard links to the state's files, so it needs space for a full copy of them.
 *
 * <p>The methods access the disk. They may be called by any thread that is allowed to block.
 */
public final class DataDisks {
    private static final String SNAPSHOT_PREFIX = "snapshot_";

    private final Upkeep settings;
    private final Path state;
    private final Path raft;
    private final Path snapshots;
    private final FileStore stateDisk;
    private final FileStore raftDisk;
    private final boolean areSeparate;
    private final Supplier<StateSizes> sizes;

    public DataDisks(Path directory, Upkeep settings, Supplier<StateSizes> sizes) throws IOException {
        this.settings = settings;
        this.sizes = sizes;
        this.state = DataDirEntry.STATE.in(directory);
        this.raft = DataDirEntry.RAFT.isIn(directory) ? DataDirEntry.RAFT.in(directory) : directory;
        this.snapshots = DataDirEntry.SNAPSHOT.in(directory);
        this.stateDisk = Files.getFileStore(state);
        this.raftDisk = Files.getFileStore(raft);
        this.areSeparate = !stateDisk.equals(raftDisk);
    }

    /** Measures the disk that leaves the state the least space to grow. */
    public DiskSpace fullest() {
        DiskSpace ofState = ofState();
        DiskSpace ofRaft = areSeparate ? ofRaft() : ofState;
        return ofRaft.spareStateBytes() < ofState.spareStateBytes() ? ofRaft : ofState;
    }

    public DiskSpace ofState() {
        return measure(stateDisk);
    }

    private DiskSpace ofRaft() {
        // Snapshots grow and vanish meanwhile. Take the better of two figures, since a false alarm would stay.
        DiskSpace first = withCopies();
        DiskSpace second = first.spareBytes() < 0 ? withCopies() : first;
        return first.freeBytes() > second.freeBytes() ? first : second;
    }

    /**
     * Whether there is enough space for a snapshot now. A snapshot may use the space that is otherwise kept free,
     * because it allows the log to be truncated.
     */
    public boolean hasSpaceForSnapshot() {
        StateSizes now = sizes.get();
        return FreeSpace.fits(state, now.memoryBytes()) && (!areSeparate || FreeSpace.fits(raft, now.totalBytes()));
    }

    private DiskSpace withCopies() {
        DiskSpace disk = measure(raftDisk);
        long newestBytes = children(snapshots.toFile())
                .filter(folder -> folder.getName().matches(SNAPSHOT_PREFIX + "\\d{1,18}"))
                .max(Comparator.comparingLong(
                        folder -> Long.parseLong(folder.getName().substring(SNAPSHOT_PREFIX.length()))))
                .map(DataDisks::bytesIn)
                .orElse(0L);
        long needed = DiskSpace.neededForCopies(sizes.get().totalBytes(), newestBytes, bytesIn(snapshots.toFile()));
        long free = Math.max(disk.freeBytes(), measure(raftDisk).freeBytes());
        return new DiskSpace(true, disk.usedBytes(), Math.max(0, free - needed), disk.minFreeBytes());
    }

    private DiskSpace measure(FileStore disk) {
        try {
            long total = disk.getTotalSpace();
            return new DiskSpace(
                    false, total - disk.getUnallocatedSpace(), disk.getUsableSpace(), settings.minFreeBytes(total));
        } catch (IOException e) {
            throw new UncheckedIOException("the free space on " + disk + " can't be determined", e);
        }
    }

    /** A file that has just been deleted counts as empty. */
    private static long bytesIn(File file) {
        return file.isDirectory() ? children(file).mapToLong(DataDisks::bytesIn).sum() : file.length();
    }

    private static Stream<File> children(File folder) {
        return Stream.ofNullable(folder.listFiles()).flatMap(Stream::of);
    }
}
