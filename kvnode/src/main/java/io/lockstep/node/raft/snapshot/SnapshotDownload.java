package io.lockstep.node.raft.snapshot;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.raft.RaftLimits;
import io.lockstep.proto.file.FreeSpace;
import io.lockstep.proto.peer.SnapshotFile;
import io.lockstep.proto.peer.SnapshotManifest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to download the files of a snapshot into a directory. The download keeps several chunks in flight, even
 * across file boundaries, so that a long round trip does not leave the link idle.
 *
 * <p>The download first stores the snapshot's manifest, which lists the files. If the attempt fails, the next attempt
 * compares the stored manifest with the one that it fetches, and resumes each file whose name, size and checksum are
 * unchanged. Resuming also works after a restart, and for RocksDB table files that are still part of a newer snapshot.
 *
 * <p>A file is considered complete only after its checksum has been verified. It therefore does not matter what a crash
 * leaves in the directory.
 */
public final class SnapshotDownload {
    static final int CHUNK_BYTES = RaftLimits.SNAPSHOT_CHUNK_BYTES;

    /** Enough for 50 MiB/s at a round trip of 150 ms. Both members may hold this many chunks in memory. */
    static final int MAX_CHUNKS_IN_FLIGHT = 8;

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDownload.class);
    private static final int MAX_MANIFEST_BYTES = 16 << 20;
    private static final long FULL_DISK_PAUSE_MILLIS = 200;

    /** After 30 s the attempt ends, because each holds a thread. The leader then offers its snapshot again. */
    private static final int MAX_FULL_DISK_PAUSES = 150;

    /** The member that has the snapshot. */
    interface Source {
        /** Asks for {@link #CHUNK_BYTES} of a file; fewer arrive only at its end. */
        CompletableFuture<ByteString> read(String name, long offset);

        default boolean isCancelled() {
            return false;
        }
    }

    /** The snapshot is not what the source has announced. This member's disk is not to blame. */
    static final class DamagedException extends Exception {
        private static final long serialVersionUID = 1;

        DamagedException(String name, String how) {
            super("file " + name + " of the snapshot arrived damaged: " + how);
        }
    }

    private record Chunk(SnapshotFile file, long offset, CompletableFuture<ByteString> data) {}

    private final Path directory;
    private final Source source;
    private final Queue<Chunk> inFlight = new ArrayDeque<>();

    SnapshotDownload(Path directory, Source source) {
        this.directory = directory.toAbsolutePath().normalize();
        this.source = source;
    }

    /** Whether an attempt has left something in the directory that the next one can resume. */
    static boolean isResumable(Path directory) {
        return Files.exists(directory.resolve(SnapshotFiles.MANIFEST));
    }

    /**
     * Blocks until all files are there, verified and durable.
     *
     * @throws IOException if this member's disk fails
     * @throws java.util.concurrent.CompletionException if the source fails
     * @throws IllegalStateException if the disk lacks the space
     */
    void run(String manifestChecksum) throws IOException, DamagedException {
        ByteString manifest = fetchManifest(manifestChecksum);
        List<SnapshotFile> files = parse(manifest);
        keepOnly(files);
        awaitSpace(manifest.size());
        Files.createDirectories(SnapshotFiles.checkpointIn(directory));
        Files.write(directory.resolve(SnapshotFiles.MANIFEST), manifest.toByteArray());
        linkUnchanged(files);
        long totalBytes = files.stream().mapToLong(SnapshotFile::getSizeBytes).sum();
        long presentBytes =
                files.stream().mapToLong(file -> pathOf(file).toFile().length()).sum();
        LOG.info("receiving a snapshot of {} bytes, of which {} are here already", totalBytes, presentBytes);
        awaitSpace(totalBytes - presentBytes);
        List<SnapshotFile> missing = new ArrayList<>();
        for (SnapshotFile file : files) {
            if (!isIntact(file)) {
                missing.add(file);
                fetchRest(file);
            }
        }
        while (!inFlight.isEmpty()) {
            store(inFlight.remove());
        }
        for (SnapshotFile file : missing) {
            if (!isIntact(file)) {
                throw new DamagedException(
                        file.getName(), "its checksum is not " + Integer.toHexString(file.getCrc32C()));
            }
        }
        SnapshotFiles.syncAll(directory);
    }

    /** Waits for free disk space, as writes to the log do. A failed write would stop the node. */
    private void awaitSpace(long bytes) {
        Path snapshots = directory.resolve("..").normalize();
        for (int pauses = 0; !FreeSpace.fits(snapshots, bytes); pauses++) {
            if (pauses == MAX_FULL_DISK_PAUSES || source.isCancelled()) {
                throw new IllegalStateException("it does not fit on the disk of " + snapshots + ": free some space");
            }
            Uninterruptibles.sleepUninterruptibly(FULL_DISK_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private ByteString fetchManifest(String checksum) throws DamagedException {
        ByteString manifest = ByteString.EMPTY;
        ByteString chunk;
        do {
            chunk = source.read(SnapshotFiles.MANIFEST, manifest.size()).join();
            manifest = manifest.concat(chunk);
        } while (chunk.size() == CHUNK_BYTES && manifest.size() < MAX_MANIFEST_BYTES);
        CRC32C crc = new CRC32C();
        crc.update(manifest.toByteArray());
        if (!Long.toHexString(crc.getValue()).equals(checksum)) {
            throw new DamagedException(SnapshotFiles.MANIFEST, "its checksum is not " + checksum);
        }
        return manifest;
    }

    private List<SnapshotFile> parse(ByteString manifest) throws DamagedException {
        try {
            List<SnapshotFile> files = SnapshotManifest.parseFrom(manifest).getFilesList();
            for (SnapshotFile file : files) {
                if (!pathOf(file).startsWith(SnapshotFiles.checkpointIn(directory))) {
                    throw new DamagedException(file.getName(), "it is outside the checkpoint");
                }
            }
            return files;
        } catch (InvalidProtocolBufferException e) {
            throw new DamagedException(SnapshotFiles.MANIFEST, "it is not a manifest");
        }
    }

    /**
     * Deletes all files except those that this download can resume. The files of an unfinished local snapshot are hard
     * links to the live state, so they must never be written to.
     */
    private void keepOnly(List<SnapshotFile> wanted) throws IOException {
        Set<Path> kept = new HashSet<>();
        wanted.stream().filter(filesOf(directory)::contains).map(this::pathOf).forEach(kept::add);
        for (Path file : Files.exists(directory) ? SnapshotFiles.filesBelow(directory) : List.<Path>of()) {
            if (!kept.contains(file)) {
                Files.delete(file);
            }
        }
    }

    /**
     * Reuses the unchanged files of this member's newest snapshot. If the download of that snapshot took so long that
     * the leader has truncated its log in the meantime, the next download transfers only the files that have changed.
     */
    private void linkUnchanged(List<SnapshotFile> wanted) {
        try {
            Optional<Path> newest =
                    SnapshotFiles.newestIn(directory.resolve("..").normalize());
            Set<SnapshotFile> present = newest.isEmpty() ? Set.of() : filesOf(newest.get());
            for (SnapshotFile file : wanted.stream().filter(present::contains).toList()) {
                Path old = newest.orElseThrow().resolve(file.getName());
                // A shorter file would be appended to.
                if (!Files.exists(pathOf(file)) && Files.size(old) == file.getSizeBytes()) {
                    Files.createLink(pathOf(file), old);
                }
            }
        } catch (IOException e) {
            LOG.debug("the newest snapshot's files can't be linked, so they are fetched", e);
        }
    }

    private static Set<SnapshotFile> filesOf(Path snapshot) throws IOException {
        try {
            return Set.copyOf(SnapshotFiles.read(snapshot).getFilesList());
        } catch (NoSuchFileException | InvalidProtocolBufferException noneOrTorn) {
            return Set.of();
        }
    }

    private boolean isIntact(SnapshotFile file) throws IOException {
        Path path = pathOf(file);
        return Files.exists(path)
                && Files.size(path) == file.getSizeBytes()
                && FileChecksums.of(path) == file.getCrc32C();
    }

    private void fetchRest(SnapshotFile file) throws IOException, DamagedException {
        Path path = pathOf(file);
        if (!Files.exists(path) || Files.size(path) >= file.getSizeBytes()) {
            Files.deleteIfExists(path);
            Files.createDirectories(path.getParent());
            Files.createFile(path);
        }
        for (long offset = Files.size(path); offset < file.getSizeBytes(); offset += CHUNK_BYTES) {
            if (inFlight.size() == MAX_CHUNKS_IN_FLIGHT) {
                store(inFlight.remove());
            }
            inFlight.add(new Chunk(file, offset, source.read(file.getName(), offset)));
        }
    }

    private void store(Chunk chunk) throws IOException, DamagedException {
        ByteString data = chunk.data.join();
        if (data.size() != Math.min(CHUNK_BYTES, chunk.file.getSizeBytes() - chunk.offset)) {
            throw new DamagedException(chunk.file.getName(), "its size is not " + chunk.file.getSizeBytes() + " bytes");
        }
        try (OutputStream out = Files.newOutputStream(pathOf(chunk.file), StandardOpenOption.APPEND)) {
            data.writeTo(out);
        }
    }

    private Path pathOf(SnapshotFile file) {
        return directory.resolve(file.getName()).normalize();
    }
}
