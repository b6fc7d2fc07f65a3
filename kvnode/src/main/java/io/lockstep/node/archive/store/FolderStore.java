package io.lockstep.node.archive.store;

import io.lockstep.proto.file.Posix;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Keeps each object in a file. */
final class FolderStore implements Store {
    /** A name has two folders and a file. */
    private static final int DEPTH = 3;

    private final Path root;

    /**
     * Whether a missing root is created. That happens only once: if it vanishes later, its disk is no longer mounted,
     * and the archive must not fill the one below. Only the writing thread changes this.
     */
    private boolean createsRoot;

    FolderStore(Path root, boolean createsRoot) {
        this.root = root;
        this.createsRoot = createsRoot;
    }

    private void requireRoot() throws IOException {
        if (createsRoot) {
            if (!Files.exists(root)) {
                Posix.createPrivateDirectories(root);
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
        Files.createDirectories(file.getParent());
        try {
            Files.write(partial, content);
            Posix.sync(partial);
            Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(partial);
        }
        for (Path folder = file.getParent(); folder != null && folder.startsWith(root); folder = folder.getParent()) {
            Posix.sync(folder);
        }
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

    @Override
    public Map<String, Long> list() throws IOException {
        requireRoot();
        Map<String, Long> sizes = new HashMap<>();
        list(root, "", DEPTH, sizes);
        return sizes;
    }

    /** Enters only folders that begin with a year, and so not lost+found or a file server's snapshots. */
    private static void list(Path folder, String prefix, int depth, Map<String, Long> sizes) throws IOException {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(folder, "[0-9]*")) {
            for (Path child : children) {
                String name = prefix + child.getFileName();
                if (depth == 1) {
                    sizes.put(name, child.toFile().length());
                } else if (Files.isDirectory(child)) {
                    list(child, name + "/", depth - 1, sizes);
                }
            }
        } catch (NoSuchFileException deletedMeanwhile) {
            // The leader's retention has emptied it.
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            for (Path path = root.resolve(name); path != null && !path.equals(root); path = path.getParent()) {
                Files.deleteIfExists(path);
            }
        } catch (DirectoryNotEmptyException stillUsed) {
            // A folder goes with its last object.
        }
    }
}
