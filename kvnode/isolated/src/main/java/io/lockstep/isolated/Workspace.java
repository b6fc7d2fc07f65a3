package io.lockstep.isolated;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.stream.Stream;

/**
 * A JVM's private temporary folder, which holds the server's jars, the certificates and the data of temporary clusters.
 * It is deleted when the JVM exits, but not under a running cluster, which the application's shutdown hooks may still
 * use. A JVM that is killed, or never closes a cluster, leaves it behind. The next JVM of the same user deletes it.
 *
 * <p>The owner holds a lock on a file in the folder, which the operating system releases when the process ends. The
 * file gets its name only once it is locked, so a new folder never looks abandoned.
 */
final class Workspace {
    private static final String PREFIX = "lockstep-isolated-";
    private static final String LOCK = "lock";

    private final Path folder;
    private final FileChannel lock;

    /** Guarded by this, as is {@code exiting}, for the threads of tests and the shutdown hooks. */
    private int openClusters;

    private boolean exiting;

    private Workspace(Path folder, FileChannel lock) {
        this.folder = folder;
        this.lock = lock;
    }

    static Workspace create(Path temporary) throws IOException {
        // The start time tells this process from earlier ones with the same id, as in a container.
        ProcessHandle process = ProcessHandle.current();
        String own = PREFIX + process.pid() + "-"
                + process.info().startInstant().map(Instant::toEpochMilli).orElse(0L) + "-";
        Path folder = Files.createTempDirectory(Files.createDirectories(temporary), own)
                .toAbsolutePath();
        FileChannel lock = FileChannel.open(folder.resolve("new"), CREATE_NEW, WRITE);
        Workspace workspace = new Workspace(folder, lock);
        // The hook also keeps the channel reachable, and so the lock held.
        Runtime.getRuntime().addShutdownHook(new Thread(workspace::onExit, "lockstep-isolated-cleanup"));
        lock.lock();
        Files.move(folder.resolve("new"), folder.resolve(LOCK));
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(temporary, PREFIX + "*")) {
            for (Path other : folders) {
                // Another class loader of this process may have a folder too. Closing its file would release its lock.
                if (!other.getFileName().toString().startsWith(own)) {
                    deleteIfAbandoned(other, folder);
                }
            }
        }
        return workspace;
    }

    Path folder() {
        return folder;
    }

    /** Keeps the folder for a cluster, until {@link #release}. */
    synchronized void retain() {
        if (!lock.isOpen()) {
            throw new IllegalStateException("the cluster can't start, because the JVM is exiting");
        }
        openClusters++;
    }

    synchronized void release() {
        openClusters--;
        deleteIfUnused();
    }

    private synchronized void onExit() {
        exiting = true;
        deleteIfUnused();
    }

    private void deleteIfUnused() {
        if (exiting && openClusters == 0) {
            delete(folder, lock);
        }
    }

    private static void deleteIfAbandoned(Path other, Path own) {
        try {
            if (Files.isDirectory(other, NOFOLLOW_LINKS)
                    && Files.getOwner(other, NOFOLLOW_LINKS).equals(Files.getOwner(own))) {
                try (FileChannel lock = FileChannel.open(other.resolve(LOCK), WRITE, NOFOLLOW_LINKS)) {
                    if (lock.tryLock() != null) {
                        delete(other, lock);
                    }
                }
            }
        } catch (IOException | OverlappingFileLockException e) {
            // Another JVM is creating or deleting that folder right now.
        }
    }

    /** Deletes the lock file last, so that a later JVM tries again if something remains. */
    private static void delete(Path folder, FileChannel lock) {
        Path lockFile = folder.resolve(LOCK);
        try (lock;
                Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (!file.equals(lockFile) && !file.equals(folder)) {
                    Files.deleteIfExists(file);
                }
            }
            Files.deleteIfExists(lockFile);
            Files.delete(folder);
        } catch (IOException | UncheckedIOException e) {
            // Windows does not delete the open jars.
        }
    }
}
