package io.lockstep.node.datadir.directory;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.layout.DataDirState;
import io.lockstep.node.base.layout.EtcdGuardFile;
import io.lockstep.node.config.ConfigException;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.file.PosixFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A data directory while a restore fills it. The file {@code RESTORING} is written first and deleted last, so that a
 * node refuses to start on the remains of an interrupted restore, and the next restore knows that it may delete them.
 */
public final class UnfinishedRestore implements Closeable {
    private final Path directory;
    private final boolean isNew;
    private final DataDirectory lock;
    private boolean isFinished;

    private UnfinishedRestore(Path directory) {
        this.directory = directory;
        this.isNew = !Files.exists(directory);
        this.lock = DataDirectory.open(directory);
    }

    /** @throws ConfigException unless the directory is absent, empty, or left by an interrupted restore */
    public static UnfinishedRestore begin(Path directory) throws IOException {
        requireEmpty(directory);
        UnfinishedRestore restore = new UnfinishedRestore(directory);
        try {
            Files.write(DataDirEntry.RESTORING.in(directory), new byte[0]);
            PosixFiles.sync(directory);
            restore.deleteWritten();
            return restore;
        } catch (IOException e) {
            restore.close();
            throw e;
        }
    }

    /** @throws ConfigException if a restore into the directory has begun and not ended */
    public static void requireNone(Path directory) {
        if (DataDirEntry.RECOVERING.isIn(directory)) {
            throw new ConfigException("--data-dir: the recovery of \"" + directory
                    + "\" was interrupted or still runs: wait for it, or run the same \"kv recover\" again");
        }
        if (DataDirEntry.RESTORING.isIn(directory)) {
            throw new ConfigException("--data-dir: the restore into \"" + directory
                    + "\" was interrupted or still runs: wait for it, or run the same \"kv snapshot restore\" again");
        }
    }

    private static void requireEmpty(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        boolean wasInterrupted = DataDirEntry.RESTORING.isIn(directory);
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                if (DataDirEntry.named(entry)
                        .filter(known -> known == DataDirEntry.LOST_AND_FOUND || (wasInterrupted && isOfRestore(known)))
                        .isEmpty()) {
                    throw new ConfigException("--data-dir: \"" + directory + "\" is not empty, it has "
                            + entry.getFileName() + ": name a new directory, or move that one away"
                            + (new DataDirState(directory).hasOwnKeys() && !DataDirEntry.GUARD.isIn(directory)
                                    ? ". Deleting \"member\" does not wipe Lockstep's data"
                                    : ""));
                }
            }
        }
    }

    private static boolean isOfRestore(DataDirEntry entry) {
        return entry == DataDirEntry.RESTORING
                || entry == DataDirEntry.LOCK
                || entry.has(DataDirEntry.Trait.WRITTEN_BY_RESTORE);
    }

    private void deleteWritten() throws IOException {
        for (DataDirEntry entry : DataDirEntry.with(DataDirEntry.Trait.WRITTEN_BY_RESTORE)) {
            DurableFiles.delete(entry.in(directory));
            DurableFiles.delete(entry.unfinishedIn(directory));
        }
    }

    public void finish() throws IOException {
        new EtcdGuardFile(directory).writeAfterRestore();
        DataDirectory.keepOwner(directory);
        isFinished = true;
    }

    /**
     * Deletes what the restore wrote, unless the restore has finished. A directory that existed before the restore is
     * kept, since it may be a link or a mount point.
     */
    @Override
    public void close() throws IOException {
        try (lock) {
            if (!isFinished) {
                deleteWritten();
            }
            Files.deleteIfExists(DataDirEntry.LOCK.in(directory));
            Files.deleteIfExists(DataDirEntry.RESTORING.in(directory));
            PosixFiles.sync(directory);
            if (isNew && !isFinished) {
                Files.delete(directory);
            }
        }
    }
}
