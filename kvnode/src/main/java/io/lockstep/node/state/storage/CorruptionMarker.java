package io.lockstep.node.state.storage;

import io.lockstep.proto.file.PosixFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records that a database's files are damaged, in memory and in a marker file in its directory. The marker makes the
 * next start verify the files. So a restart hides no damage, but it clears a read error that was only transient.
 */
public final class CorruptionMarker {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptionMarker.class);
    private static final String FILE_NAME = "DAMAGED";

    private final Path directory;

    /** Set by any thread that reads the database; read by the watchdog and the threads that report health. */
    private final AtomicBoolean found = new AtomicBoolean();

    /** The database must not be open yet. */
    CorruptionMarker(Path directory) {
        this.directory = directory;
        Path markerFile = directory.resolve(FILE_NAME);
        try {
            if (Files.exists(markerFile)) {
                SstVerifier.verify(directory);
                Files.delete(markerFile);
            }
        } catch (IOException e) {
            note(e);
        }
    }

    Path directory() {
        return directory;
    }

    public boolean isFound() {
        return found.get();
    }

    /** Returns the exception for a failed call of RocksDB, and notes the damage if that is the cause. */
    StorageException failure(String what, RocksDBException cause) {
        if (SstVerifier.isDamage(cause)) {
            note(cause);
        }
        return new StorageException(what + ": " + cause.getMessage(), cause);
    }

    public void note(Exception evidence) {
        if (found.compareAndSet(false, true)) {
            LOG.error(
                    "the state in {} is damaged: {}; replace this member (docs/operate/recovery.md)",
                    directory,
                    evidence.getMessage());
            mark(directory);
        }
    }

    /** Marks a checkpoint of this database, if the damage is known. */
    public void copyTo(Path checkpoint) {
        if (isFound()) {
            mark(checkpoint);
        }
    }

    private static void mark(Path database) {
        Path markerFile = database.resolve(FILE_NAME);
        try {
            Files.write(markerFile, new byte[0]);
            PosixFiles.syncName(markerFile);
        } catch (IOException e) {
            LOG.warn("{} can't be written, so a restart forgets the damage", markerFile, e);
        }
    }
}
