package io.lockstep.node.archive.store;

import io.lockstep.proto.file.PosixFiles;
import io.lockstep.proto.text.ShellQuoting;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps each object in a file. Only its owner and the group of the root can read it. */
final class FolderStore implements Store {
    private static final Logger LOG = LoggerFactory.getLogger(FolderStore.class);

    private final Path root;

    /**
     * Whether a missing root is created. That happens only once: if the root vanishes later, its disk has been
     * unmounted, and the archive must not fill the disk below the mount point. Only the writing thread changes this.
     */
    private boolean createsRoot;

    /** Only the writing thread uses this field. */
    private boolean hasCheckedAccess;

    FolderStore(Path root, boolean createsRoot) {
        this.root = root;
        this.createsRoot = createsRoot;
    }

    private void requireRoot() throws IOException {
        if (createsRoot) {
            if (!Files.exists(root)) {
                PosixFiles.createPrivateDirectories(root);
            }
            createsRoot = false;
        }
        if (!Files.isDirectory(root)) {
            throw new IOException(Files.exists(root) ? "it is a file, not a folder" : "the folder does not exist");
        }
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        requireRoot();
        Path file = root.resolve(name);
        Path partial = root.resolve(name + ".tmp");
        PosixFiles.createRestrictedDirectories(file.resolveSibling(""));
        try {
            Files.deleteIfExists(partial);
            PosixFiles.createRestrictedFile(partial);
            Files.write(partial, content);
            PosixFiles.sync(partial);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(partial);
        }
        for (Path folder = file.getParent(); folder != null && folder.startsWith(root); folder = folder.getParent()) {
            PosixFiles.sync(folder);
        }
        if (!hasCheckedAccess) {
            hasCheckedAccess = true;
            warnIfOpen();
        }
    }

    /**
     * Finds chains that a release before 0.6.0 wrote, and file systems that ignore modes. It only warns, since the
     * root and the chains of other clusters may belong to somebody else.
     */
    private void warnIfOpen() throws IOException {
        if (!othersMayEnter(root)) {
            return;
        }
        try (DirectoryStream<Path> chains = Files.newDirectoryStream(root, "[0-9]*T*Z-*")) {
            for (Path chain : chains) {
                if (othersMayEnter(chain)) {
                    LOG.warn(
                            "the archive {} is open to other users of this machine, and holds all values and password"
                                    + " hashes: run chmod -R o-rwx {}/[0-9]*Z-*",
                            root,
                            ShellQuoting.of(root));
                    return;
                }
            }
        }
    }

    private static boolean othersMayEnter(Path folder) throws IOException {
        return Files.isDirectory(folder) && (PosixFiles.mode(folder) & 01) != 0;
    }

    @Override
    public Optional<byte[]> get(String name) throws IOException {
        try (InputStream in = Files.newInputStream(root.resolve(name))) {
            return Optional.of(in.readNBytes(MAX_OBJECT_BYTES));
        } catch (NoSuchFileException missing) {
            requireRoot();
            return Optional.empty();
        }
    }

    /** Lists only names that begin with a digit, and so not lost+found or a file server's snapshots. */
    @Override
    public SortedMap<String, Long> list(String folder, String after, int limit) throws IOException {
        requireRoot();
        SortedMap<String, Long> sizes = new TreeMap<>();
        try (DirectoryStream<Path> children = Files.newDirectoryStream(root.resolve(folder), "[0-9]*")) {
            for (Path child : children) {
                String name = child.getFileName().toString();
                if (name.compareTo(after) > 0 && (sizes.size() < limit || name.compareTo(sizes.lastKey()) < 0)) {
                    add(child, sizes);
                }
                if (sizes.size() > limit) {
                    sizes.remove(sizes.lastKey());
                }
            }
        } catch (NoSuchFileException emptiedByRetention) {
            requireRoot();
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return sizes;
    }

    private static void add(Path child, Map<String, Long> sizes) throws IOException {
        try {
            BasicFileAttributes file = Files.readAttributes(child, BasicFileAttributes.class);
            sizes.put(child.getFileName() + (file.isDirectory() ? "/" : ""), file.size());
        } catch (NoSuchFileException deletedMeanwhile) {
            // The leader has renamed it, or it has expired.
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            for (Path path = root.resolve(name); path != null && !path.equals(root); path = path.getParent()) {
                Files.deleteIfExists(path);
            }
        } catch (DirectoryNotEmptyException stillUsed) {
            // A folder is deleted only with its last object.
        }
    }
}
