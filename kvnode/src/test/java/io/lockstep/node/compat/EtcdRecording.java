package io.lockstep.node.compat;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.SnapshotResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Records what a real etcd stores of {@link EtcdSample}, and what it answers:
 *
 * <pre>
 * snapshot.db, snapshot.txt   after the first part: its snapshot file, and the description
 * killed/, killed.txt         after the second part: its data directory with the database of the first part, so the rest is only in the log
 * </pre>
 */
final class EtcdRecording {
    private static final int KEPT_ZEROS = 1024;

    private EtcdRecording() {}

    /** Makes a stored sample. Arguments: the program etcd, and the zip file to write. */
    public static void main(String[] arguments) throws Exception {
        Path folder = Files.createTempDirectory("etcd-sample");
        record(Path.of(arguments[0]), folder);
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(Path.of(arguments[1])));
                Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                zip.putNextEntry(new ZipEntry(folder.relativize(file).toString()));
                Files.copy(file, zip);
            }
        }
    }

    static ServerProcess start(Path binary) {
        return (ServerProcess) ServerLocation.startIn(location -> {
            List<String> command = new ArrayList<>(List.of(binary.toString()));
            command.addAll(location.flags());
            return ServerProcess.launch("etcd", location, command);
        });
    }

    static ManagedChannel connect(Server etcd) {
        return NettyChannelBuilder.forAddress("127.0.0.1", etcd.clientPort())
                .usePlaintext()
                .build();
    }

    static void record(Path binary, Path folder) throws IOException, InterruptedException {
        try (ServerProcess etcd = start(binary)) {
            ManagedChannel channel = connect(etcd);
            try {
                EtcdSample sample = new EtcdSample(channel);
                sample.writeFirstPart();
                save(sample, folder.resolve("snapshot.db"));
                Files.write(folder.resolve("snapshot.txt"), sample.describe());
                sample.writeSecondPart();
                Files.write(folder.resolve("killed.txt"), sample.describe());
            } finally {
                channel.shutdownNow();
            }
            etcd.process().destroyForcibly().waitFor();
            Path member = folder.resolve("killed/member");
            copyLog(
                    etcd.location().directory().resolve("data/member/wal"),
                    Files.createDirectories(member.resolve("wal")));
            byte[] snapshot = Files.readAllBytes(folder.resolve("snapshot.db"));
            Files.write(
                    Files.createDirectories(member.resolve("snap")).resolve("db"),
                    Arrays.copyOf(snapshot, snapshot.length - 32));
        }
    }

    static Path save(EtcdSample sample, Path file) throws IOException {
        Iterator<SnapshotResponse> pieces =
                MaintenanceGrpc.newBlockingStub(sample.channel()).snapshot(SnapshotRequest.getDefaultInstance());
        try (OutputStream out = Files.newOutputStream(file)) {
            while (pieces.hasNext()) {
                pieces.next().getBlob().writeTo(out);
            }
        }
        return file;
    }

    /** Leaves out most of the 64 MB of zeros with which the file ends. */
    private static void copyLog(Path from, Path to) throws IOException {
        String name = "0000000000000000-0000000000000000.wal";
        byte[] log = Files.readAllBytes(from.resolve(name));
        int end = log.length;
        while (log[end - 1] == 0) {
            end--;
        }
        Files.write(to.resolve(name), Arrays.copyOf(log, end + KEPT_ZEROS));
    }
}
