package io.lockstep.node.raft.snapshot;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.FileSource;
import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.lockstep.proto.file.ConcurrentSync;
import io.lockstep.proto.peer.SnapshotFile;
import io.lockstep.proto.peer.SnapshotManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Turns a RocksDB checkpoint into a Raft snapshot by adding a manifest, which lists the files and their checksums. This
 * class also verifies a snapshot against its manifest.
 */
public final class SnapshotFiles {
    /** The version of the snapshot format. Increase it when older members can't read the new snapshots. */
    private static final int FORMAT = 1;

    private static final String CHECKPOINT = "state";
    static final String MANIFEST = "files";

    private final long clusterId;
    private final long memberId;
    private final FileChecksums checksums = new FileChecksums();

    public SnapshotFiles(long clusterId, long memberId) {
        this.clusterId = clusterId;
        this.memberId = memberId;
    }

    /** The directory of the state's checkpoint within a snapshot. */
    public static Path checkpointIn(Path snapshot) {
        return snapshot.resolve(CHECKPOINT);
    }

    /**
     * Lists and synchronises the files of the checkpoint, with checksums, and adds them to JRaft's snapshot. Returns
     * their total size in bytes.
     */
    public long seal(SnapshotWriter writer) throws IOException {
        Path snapshot = Path.of(writer.getPath());
        SnapshotManifest.Builder manifest = SnapshotManifest.newBuilder()
                .setFormat(FORMAT)
                .setClusterId(clusterId)
                .setMemberId(memberId);
        long bytes = 0;
        for (Path file : filesBelow(checkpointIn(snapshot))) {
            SnapshotFile entry = SnapshotFile.newBuilder()
                    .setName(nameIn(snapshot, file))
                    .setSizeBytes(Files.size(file))
                    .setCrc32C(checksums.ofLinked(file))
                    .build();
            manifest.addFiles(entry);
            add(writer, entry.getName(), entry.getCrc32C());
            bytes += entry.getSizeBytes();
        }
        Path manifestFile = snapshot.resolve(MANIFEST);
        Files.write(manifestFile, manifest.build().toByteArray());
        add(writer, MANIFEST, FileChecksums.of(manifestFile));
        syncAll(snapshot);
        return bytes;
    }

    /**
     * Verifies a snapshot and returns its size in bytes. Throws if a file is missing, unknown or changed, or if the
     * snapshot has another cluster's id or another format.
     */
    public long verify(Path snapshot) throws IOException {
        SnapshotManifest manifest = read(snapshot);
        if (manifest.getFormat() != FORMAT) {
            throw new IOException("snapshot format " + manifest.getFormat() + " is not " + FORMAT
                    + ": it was made by another version");
        }
        if (manifest.getClusterId() != clusterId) {
            throw new IOException("the snapshot is of cluster " + Long.toHexString(manifest.getClusterId())
                    + ", not of " + Long.toHexString(clusterId));
        }
        Set<String> surplus = new HashSet<>();
        for (Path file : filesBelow(checkpointIn(snapshot))) {
            surplus.add(nameIn(snapshot, file));
        }
        long bytes = 0;
        for (SnapshotFile entry : manifest.getFilesList()) {
            Path file = snapshot.resolve(entry.getName()).normalize();
            if (!file.startsWith(snapshot) || !surplus.remove(entry.getName())) {
                throw new IOException("file " + entry.getName() + " of the snapshot is missing");
            }
            if (Files.size(file) != entry.getSizeBytes() || FileChecksums.of(file) != entry.getCrc32C()) {
                throw new IOException("file " + entry.getName() + " of the snapshot is damaged");
            }
            bytes += entry.getSizeBytes();
        }
        if (!surplus.isEmpty()) {
            throw new IOException("the snapshot has files that its list does not name: " + surplus);
        }
        return bytes;
    }

    /** Returns the number and the sizes of the files of a snapshot's checkpoint. */
    public static LongSummaryStatistics sizesIn(Path snapshot) throws IOException {
        return read(snapshot).getFilesList().stream()
                .mapToLong(SnapshotFile::getSizeBytes)
                .summaryStatistics();
    }

    /** Whether this snapshot was made by another member. */
    public boolean isForeign(Path snapshot) throws IOException {
        return read(snapshot).getMemberId() != memberId;
    }

    /** Returns the newest snapshot in JRaft's snapshot directory; empty if there is none. */
    public static Optional<Path> newestIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return Optional.empty();
        }
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(path -> path.getFileName().toString().matches("snapshot_\\d+"))
                    .max(java.util.Comparator.comparingLong(SnapshotFiles::indexOf));
        }
    }

    /** Returns the index of a snapshot's last entry, parsed from the name of its directory. */
    public static long indexOf(Path snapshot) {
        String name = snapshot.getFileName().toString();
        return Long.parseLong(name.substring(name.indexOf('_') + 1));
    }

    static SnapshotManifest read(Path snapshot) throws IOException {
        return SnapshotManifest.parseFrom(Files.readAllBytes(snapshot.resolve(MANIFEST)));
    }

    private static void add(SnapshotWriter writer, String name, int crc) throws IOException {
        LocalFileMeta meta = LocalFileMeta.newBuilder()
                .setSource(FileSource.FILE_SOURCE_LOCAL)
                .setChecksum(Integer.toHexString(crc))
                .build();
        if (!writer.addFile(name, meta)) {
            throw new IOException("file " + name + " can't be added to the snapshot");
        }
    }

    /** Fsyncs all files and folders of a snapshot. */
    static void syncAll(Path snapshot) throws IOException {
        try (Stream<Path> all = Files.walk(snapshot)) {
            ConcurrentSync.syncAll(all.toList());
        }
    }

    static List<Path> filesBelow(Path directory) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(path -> !Files.isDirectory(path)).sorted().toList();
        }
    }

    private static String nameIn(Path snapshot, Path file) {
        return snapshot.relativize(file).toString();
    }
}
