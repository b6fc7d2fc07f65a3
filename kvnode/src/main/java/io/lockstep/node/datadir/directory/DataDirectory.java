package io.lockstep.node.datadir.directory;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.config.ConfigException;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.PosixFiles;
import io.lockstep.proto.text.ShellQuoting;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The node's data directory, locked against other nodes while it is open.
 *
 * <p>A lock on a file keeps other processes out. But the kernel releases it as soon as this process closes the file
 * through any descriptor, so a second node in this process must not even open the file. A system property prevents
 * that. A static field would not, because each class loader has its own.
 */
public final class DataDirectory implements AutoCloseable {
    private static final int STICKY = 01000;
    private static final int SET_GROUP = 02000;
    private static final int OF_GROUP = 070;
    private static final int OF_OTHERS = 07;

    private static final String HELD = "lockstep.data-dir.held.";

    private final Path path;
    private final String held;
    private final FileChannel lockFile;

    private DataDirectory(Path path, String held, FileChannel lockFile) {
        this.path = path;
        this.held = held;
        this.lockFile = lockFile;
    }

    public static DataDirectory open(Path path) {
        try {
            create(path);
            String held = HELD + keyOf(path);
            String self = "process " + ProcessHandle.current().pid();
            if (System.getProperties().putIfAbsent(held, self) != null) {
                throw inUse(path, self + ", by another node in it");
            }
            FileChannel lockFile = null;
            try {
                lockFile = lock(path);
                return new DataDirectory(path, held, lockFile);
            } finally {
                if (lockFile == null) {
                    System.clearProperty(held);
                }
            }
        } catch (IOException e) {
            throw new ConfigException("--data-dir: \"" + path + "\" can't be used: " + ExceptionMessages.of(e)
                    + (e instanceof AccessDeniedException ? "; " + accessAdvice(path) : ""));
        }
    }

    private static String accessAdvice(Path path) {
        String user = user();
        if (System.getenv("KV_IMAGE_DATA_DIR") != null) {
            return "the container runs as user " + user + ": mount a folder there and run \"chown -R " + user
                    + " FOLDER\" on the host, or run the container as root, as etcd's image does (docker: --user 0,"
                    + " Compose: user: \"0\", Kubernetes: runAsUser: 0)";
        }
        String quoted = ShellQuoting.of(path);
        return "run this as its owner, or give it to this user, as root: "
                + (Files.exists(path) ? "" : "mkdir -p " + quoted + " && ") + "chown -R " + user + " " + quoted;
    }

    /** Prefers the user's number, because a container's host does not know the name. */
    private static String user() {
        try {
            return String.valueOf(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
        } catch (IOException | UnsupportedOperationException notLinux) {
            return System.getProperty("user.name");
        }
    }

    /** Creates a data directory that other users can't read, or removes their access to an existing one. */
    public static void create(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            PosixFiles.createPrivateDirectories(path);
            return;
        }
        // A disk of its own can be reached by another path.
        Path raft = DataDirEntry.RAFT.in(path);
        if (Files.isDirectory(raft)) {
            removePermissions(raft, OF_OTHERS);
        }
        int mode = PosixFiles.mode(path);
        if ((mode & OF_OTHERS) == 0 || closeToOthers(path, mode)) {
            return;
        }
        // The directory is shared, or is another user's, as a container's volume often is.
        for (DataDirEntry part : List.of(DataDirEntry.STATE, DataDirEntry.RAFT)) {
            Path below = part.in(path);
            if (!Files.isDirectory(below)) {
                create(below);
            } else {
                removePermissions(below, OF_OTHERS);
            }
        }
    }

    /** Removes other users' access. Changes nothing if the directory also has files that are not the node's. */
    private static boolean closeToOthers(Path path, int mode) throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            if ((mode & STICKY) != 0
                    || !entries.allMatch(entry -> DataDirEntry.named(entry).isPresent())) {
                return false;
            }
        }
        // Kubernetes gives a pod access to its volume through the group permissions.
        return removePermissions(path, (mode & SET_GROUP) == 0 ? OF_GROUP | OF_OTHERS : OF_OTHERS);
    }

    /** Gives new files to the directory's owner, since root often restores or recovers for the node's user. */
    public static void keepOwner(Path directory) throws IOException {
        if (!System.getProperty("user.name").equals("root")) {
            return;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.filter(DataDirectory::mayBeNew).toList()) {
                try (Stream<Path> tree = Files.walk(entry)) {
                    for (Path file : tree.toList()) {
                        PosixFiles.copyOwner(directory, file);
                    }
                }
            }
        }
    }

    private static boolean mayBeNew(Path entry) {
        return DataDirEntry.named(entry)
                .filter(own -> own != DataDirEntry.LOST_AND_FOUND && own != DataDirEntry.RAFT)
                .isPresent();
    }

    /** Returns false if this user may not change the permissions. */
    private static boolean removePermissions(Path path, int bits) throws IOException {
        try {
            PosixFiles.removePermissions(path, bits);
            return true;
        } catch (FileSystemException notTheOwner) {
            return false;
        }
    }

    /**
     * Keeps nodes out of a directory without writing to it.
     *
     * @throws IOException if a node has it open
     */
    static Closeable lockToRead(Path path) throws IOException {
        if (System.getProperty(HELD + keyOf(path)) != null) {
            throw new IOException(path + " is in use by a node of this process: close it first");
        }
        if (!DataDirEntry.LOCK.isIn(path)) {
            return () -> {};
        }
        FileChannel file = FileChannel.open(DataDirEntry.LOCK.in(path), StandardOpenOption.READ);
        if (file.tryLock(0, Long.MAX_VALUE, true) == null) {
            try (file) {
                throw new IOException(path + " is in use by process " + read(file)
                        + ": stop that node first; only a backup can be made while it runs, with --endpoints");
            }
        }
        return file;
    }

    /** Identifies the directory, whatever path or link leads to it. */
    private static Object keyOf(Path directory) throws IOException {
        Object key = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
        return key == null ? directory.toRealPath() : key;
    }

    private static FileChannel lock(Path directory) throws IOException {
        FileChannel file = FileChannel.open(
                DataDirEntry.LOCK.in(directory),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        boolean locked = false;
        try {
            locked = file.tryLock() != null;
            if (!locked) {
                String holder = read(file);
                throw inUse(directory, holder.isEmpty() ? "another process" : "process " + holder);
            }
            file.truncate(0);
            file.write(
                    ByteBuffer.wrap(Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII)));
            return file;
        } finally {
            if (!locked) {
                file.close();
            }
        }
    }

    private static ConfigException inUse(Path directory, String holder) {
        return new ConfigException("--data-dir: \"" + directory + "\" is in use by " + holder
                + "; stop it, or give this node a folder of its own");
    }

    private static String read(FileChannel file) throws IOException {
        ByteBuffer text = ByteBuffer.allocate(32);
        file.read(text, 0);
        return new String(text.array(), 0, text.position(), StandardCharsets.US_ASCII).strip();
    }

    /** Returns the path of the new state while it replaces the old one (see {@code SingleMemberRebootstrap}); otherwise empty. */
    public static Optional<Path> decidedState(Path directory) {
        Path next = DataDirEntry.NEXT.in(directory);
        if (!Files.exists(next)) {
            return Optional.empty();
        }
        Path waiting = DataDirEntry.STATE.in(next);
        return Optional.of(Files.exists(waiting) ? waiting : DataDirEntry.STATE.in(directory));
    }

    public Path path() {
        return path;
    }

    @Override
    public void close() {
        try {
            lockFile.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            System.clearProperty(held);
        }
    }
}
