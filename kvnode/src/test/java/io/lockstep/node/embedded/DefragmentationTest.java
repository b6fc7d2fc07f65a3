package io.lockstep.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.DefragmentRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class DefragmentationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static long tableBytes(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(".sst"))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    @Test
    void defragmentation_alsoFreesTheTablesThatTheSnapshotLinks() throws IOException {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1);
                JoiningNodes joiningNodes = new JoiningNodes(cluster)) {
            Path snapshots = cluster.directory().resolve("n1/raft/snapshot");
            DamagedTableTest.fill(cluster.channel(0));
            JoiningNodes.add(cluster.channel(0), joiningNodes.newPeerUrl("n2"), true);
            joiningNodes.start("n2"); // it needs a snapshot
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> tableBytes(snapshots) > 200_000);
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(cluster.channel(0));
            DeleteRangeRequest all = DeleteRangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k"))
                    .setRangeEnd(ByteString.copyFromUtf8("l"))
                    .build();
            long revision = kv.deleteRange(all).getHeader().getRevision();
            kv.compact(CompactionRequest.newBuilder()
                    .setRevision(revision)
                    .setPhysical(true)
                    .build());

            await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                kv.deleteRange(all); // JRaft saves no second snapshot of the same entry
                MaintenanceGrpc.newBlockingStub(cluster.channel(0)).defragment(DefragmentRequest.getDefaultInstance());
                assertThat(tableBytes(snapshots)).as("the snapshot's tables").isLessThan(100_000);
            });
        }
    }
}
