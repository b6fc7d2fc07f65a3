package io.lockstep.cli.archive;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.node.raft.bootstrap.DataDirIdentity;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A temporary folder for a replay or a recovery. It holds all keys unencrypted, so it must not be left behind: Ctrl-C
 * deletes it too, and after a kill the next command does. A file lock shows that it is in use, since several machines
 * may share its parent.
 */
public final class ScratchDirectory implements AutoCloseable {
    private static final String NAME = "kv-archive";
    private static final String LOCK = "lock";

    /**
     * The prefix of this process's folders. A process must not probe its own locks, because closing any channel of a
     * file releases them.
     */
    private static final String OWN = NAME + Long.toUnsignedString(DataDirIdentity.newNonce()) + "-";

    public final Path path;
    private final @Nullable FileChannel lock;
    private final Thread atExit = new Thread(this::delete);

    public ScratchDirectory(Path parent, Console console) {
        try {
            path = Files.createTempDirectory(parent, OWN);
        } catch (IOException failed) {
            throw new CommandFailed(
                    "cannot create a temporary folder in " + parent + ": " + ExceptionMessages.of(failed));
        }
        lock = lock(path);
        Runtime.getRuntime().addShutdownHook(atExit);
        Stream.of(parent, standardParent(console)).distinct().forEach(folder -> sweep(folder, console));
    }

    /** Returns the folder for a command that writes no file of its own. */
    static Path standardParent(Console console) {
        return console.resolve(console.environment("TMPDIR").orElse(System.getProperty("java.io.tmpdir")));
    }

    /** Locks the file before giving it its final name. Returns null if the file system has no locks. */
    private static @Nullable FileChannel lock(Path folder) {
        Path begun = folder.resolve(LOCK + ".new");
        FileChannel channel = null;
        try {
            channel = FileChannel.open(begun, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            channel.lock();
            Files.move(begun, folder.resolve(LOCK));
        } catch (IOException unsupported) {
            // Without a lock file, later commands report the folder instead of deleting it.
        }
        return channel;
    }

    private void sweep(Path parent, Console console) {
        try (DirectoryStream<Path> left = Files.newDirectoryStream(parent, NAME + "[0-9]*")) {
            for (Path old : left) {
                if (!old.getFileName().toString().startsWith(OWN)) {
                    removeIfUnused(old, console);
                }
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            // The clean-up is optional, so a folder that can't be listed is no error.
        }
    }

    private void removeIfUnused(Path old, Console console) {
        try {
            if (!Files.isDirectory(old, LinkOption.NOFOLLOW_LINKS)
                    || !Files.getOwner(old).equals(Files.getOwner(path))) {
                return;
            }
            try (FileChannel channel = FileChannel.open(old.resolve(LOCK), StandardOpenOption.WRITE)) {
                if (channel.tryLock() != null) {
                    DurableFiles.delete(old);
                    console.note("removed " + old + ", which a killed restore had left behind");
                }
            }
        } catch (IOException | UncheckedIOException | OverlappingFileLockException unknown) {
            if (Files.exists(old)) {
                console.note(old + " holds the keys of another restore: if that restore was killed, delete the folder");
            }
        }
    }

    /** Tries several times, because the replay may still create files while the process exits. */
    private void delete() {
        for (int attempt = 0; attempt < 3; attempt++) {
            try (lock) {
                DurableFiles.delete(path);
                return;
            } catch (IOException | UncheckedIOException changing) {
                // Try again.
            }
        }
    }

    @Override
    public void close() {
        InterruptibleWait.removeShutdownHook(atExit);
        delete();
    }
}
