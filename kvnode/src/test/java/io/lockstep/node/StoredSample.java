package io.lockstep.node;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.SnapshotResponse;
import io.lockstep.api.auth.Permission;
import io.lockstep.node.config.NodeConfig;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Makes what {@link StoredDataTest} opens: data as a release stores it. Each release gets a sample, by this
 * program with that release first on the class path:
 * {@code java -cp $(.ci/released COMMIT):... io.lockstep.node.StoredSample FILE.zip.gz}.
 */
final class StoredSample {
    static final long LEASE = 77;
    private static final long A_HUNDRED_YEARS = 100L * 365 * 24 * 3600;

    private StoredSample() {}

    /** Writes a sample into the file that the argument names. */
    public static void main(String... arguments) throws IOException {
        Path folder = Files.createTempDirectory("stored-sample");
        Path data = folder.resolve("data");
        try (KvNode node = start(data)) {
            write(node.channel());
            save(node.channel(), folder.resolve("backup.db"));
        }
        copy(data, folder.resolve("stopped"));
        KvNode node = start(data);
        writeMore(node.channel());
        node.faults().crash();
        copy(data, folder.resolve("killed"));
        StoredSites.write(folder);
        StoredMembers.write(folder);
        StoredArchive.write(folder);
        StoredGap.write(folder);
        List<String> parts = new ArrayList<>(List.of("backup.db", "stopped", "killed"));
        parts.addAll(StoredSites.PARTS);
        parts.addAll(StoredMembers.PARTS);
        parts.addAll(StoredArchive.PARTS);
        parts.addAll(StoredGap.PARTS);
        pack(folder, parts, Path.of(arguments[0]));
        System.exit(0);
    }

    private static KvNode start(Path data) {
        KvNode node = KvNode.start(NodeConfig.embedded(data).clientUrls().build());
        while (!node.isLeader()) {
            Thread.onSpinWait();
        }
        return node;
    }

    /** Writes keys with a history, a lease and a user, up to revision 7. */
    static void write(Channel channel) {
        for (String fruit : List.of("apple", "pear", "plum")) {
            put(channel, "fruit", fruit, 0);
        }
        put(channel, "gone", "soon", 0);
        KVGrpc.newBlockingStub(channel)
                .deleteRange(
                        DeleteRangeRequest.newBuilder().setKey(bytes("gone")).build());
        LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder()
                        .setID(LEASE)
                        .setTTL(A_HUNDRED_YEARS)
                        .build());
        put(channel, "jobs/holder", "ann", LEASE);
        KVGrpc.newBlockingStub(channel)
                .compact(CompactionRequest.newBuilder()
                        .setRevision(3)
                        .setPhysical(true)
                        .build());
        users(AuthGrpc.newBlockingStub(channel));
    }

    /** Writes the revisions 8 and 9. */
    static void writeMore(Channel channel) {
        put(channel, "fruit", "cherry", 0);
        put(channel, "late", "1", 0);
    }

    private static void users(AuthGrpc.AuthBlockingStub auth) {
        auth.userAdd(AuthUserAddRequest.newBuilder()
                .setName("ann")
                .setPassword("secret")
                .build());
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("jobs").build());
        auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName("jobs")
                .setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE)
                        .setKey(bytes("jobs/"))
                        .setRangeEnd(bytes("jobs0")))
                .build());
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("ann")
                .setRole("jobs")
                .build());
    }

    static void put(Channel channel, String key, String value, long lease) {
        KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS)
                .put(PutRequest.newBuilder()
                        .setKey(bytes(key))
                        .setValue(bytes(value))
                        .setLease(lease)
                        .build());
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static void save(Channel channel, Path file) throws IOException {
        Iterator<SnapshotResponse> pieces =
                MaintenanceGrpc.newBlockingStub(channel).snapshot(SnapshotRequest.getDefaultInstance());
        try (OutputStream out = Files.newOutputStream(file)) {
            while (pieces.hasNext()) {
                pieces.next().getBlob().writeTo(out);
            }
        }
    }

    static void copy(Path from, Path to) throws IOException {
        for (Path each : tree(from)) {
            Path copy = to.resolve(from.relativize(each).toString());
            if (Files.isDirectory(each)) {
                Files.createDirectories(copy);
            } else {
                Files.copy(each, copy);
            }
        }
    }

    /**
     * Without RocksDB's own logs and notes of its options, which nobody reads, and which would be most of it. A
     * snapshot keeps them, because it has a checksum of each file.
     */
    private static List<Path> tree(Path root) throws IOException {
        try (Stream<Path> tree = Files.walk(root)) {
            return tree.filter(path -> !path.getFileName().toString().matches("LOG.*|OPTIONS-.*|LOCK")
                            || Files.isDirectory(path)
                            || path.toString().contains("raft/snapshot"))
                    .sorted()
                    .toList();
        }
    }

    /** Stored in the archive and compressed as a whole: most files are small and alike. */
    static void pack(Path folder, List<String> parts, Path file) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(new GZIPOutputStream(Files.newOutputStream(file)))) {
            out.setMethod(ZipOutputStream.STORED);
            for (String part : parts) {
                for (Path each : tree(folder.resolve(part))) {
                    boolean directory = Files.isDirectory(each);
                    byte[] content = directory ? new byte[0] : Files.readAllBytes(each);
                    CRC32 crc = new CRC32();
                    crc.update(content);
                    ZipEntry entry = new ZipEntry(folder.relativize(each) + (directory ? "/" : ""));
                    entry.setSize(content.length);
                    entry.setCrc(crc.getValue());
                    out.putNextEntry(entry);
                    out.write(content);
                }
            }
        }
    }
}
