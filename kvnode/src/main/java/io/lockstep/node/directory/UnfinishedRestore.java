package io.lockstep.node.directory;

import io.lockstep.proto.file.DurableFiles;
import io.lockstep.node.config.ConfigException;
import io.lockstep.proto.file.Posix;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A data directory while a restore fills it. The file {@code RESTORING} is written first and deleted last, so that a
 * node refuses to start on the remains of an interrupted restore, and the next restore knows that it may delete them.
 */
public final class UnfinishedRestore implements Closeable {
    private static final String MARK = "RESTORING";
    private static final String LOCK = "LOCK";
    private static final Set<String> WRITTEN =
            Set.of(DataDirectory.STATE, "backup", "native", "RESTORED", "RESTORED.tmp");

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
            Files.write(directory.resolve(MARK), new byte[0]);
            Posix.sync(directory);
            restore.deleteWritten();
            return restore;
        } catch (IOException e) {
            restore.close();
            throw e;
        }
    }

    /** @throws ConfigException if a restore into the directory has begun and not ended */
    public static void refuse(Path directory) {
        if (Files.exists(directory.resolve(DataDirectory.RECOVERING))) {
            throw new ConfigException("--data-dir: the recovery of \"" + directory
                    + "\" was interrupted or still runs: wait for it, or run the same \"kv recover\" again");
        }
        if (Files.exists(directory.resolve(MARK))) {
            throw new ConfigException("--data-dir: the restore into \"" + directory
                    + "\" was interrupted or still runs: wait for it, or run the same \"kv snapshot restore\" again");
        }
    }

    private static void requireEmpty(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        boolean wasInterrupted = Files.exists(directory.resolve(MARK));
        try (Stream<Path> entries = Files.list(directory)) {
            for (String name :
                    entries.map(entry -> entry.getFileName().toString()).toList()) {
                boolean isLeftOver = wasInterrupted
                        && (WRITTEN.contains(name) || List.of(MARK, LOCK).contains(name));
                if (!isLeftOver && !name.equals(DataDirectory.LOST_AND_FOUND)) {
                    throw new ConfigException("--data-dir: \"" + directory + "\" is not empty, it has " + name
                            + ": name a new directory, or move that one away");
                }
            }
        }
    }

    private void deleteWritten() throws IOException {
        for (String name : WRITTEN) {
            DurableFiles.delete(directory.resolve(name));
        }
    }

    public void finish() {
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
            Files.deleteIfExists(directory.resolve(LOCK));
            Files.deleteIfExists(directory.resolve(MARK));
            Posix.sync(directory);
            if (isNew && !isFinished) {
                Files.delete(directory);
            }
        }
    }
}
