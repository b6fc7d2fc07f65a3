package io.lockstep.jepsen.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.ClientException;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.KvClient;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.harness.cluster.NodeBackup;
import io.lockstep.harness.process.ClusterFeature;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.LockstepServer;
import io.lockstep.jepsen.run.MachineRequirements;
import io.lockstep.node.archive.RestorableRange;
import io.lockstep.node.archive.plan.RestoreTarget;
import io.lockstep.node.archive.read.ArchiveReader;
import io.lockstep.node.archive.read.ArchiveVerifier;
import io.lockstep.node.archive.read.ReplayedState;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.proto.backup.BackupManifest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes archive into S3 under load, while leaders die, the network splits, and the store is slow, away or full.
 * Then all disks are lost. It needs root. {@code -Darchive.minutes=N} and {@code -Darchive.seed=N} change the run.
 */
@Tag("soak")
@EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
final class ArchiveSoakTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
    private static final int WRITERS = 6;
    private static final int RESTORES = 20;

    @TempDir
    Path temp;

    private final Random random = new Random(Long.getLong("archive.seed", 1));
    private final Map<String, Write> writes = new ConcurrentHashMap<>();
    private volatile boolean writing = true;

    /** @param revision 0 if the put was not acknowledged */
    private record Write(long sentMillis, long endedMillis, long revision, boolean isRefused) {}

    @Test
    void allDisksLost_afterManyFaults_eachTimeHasExactlyItsWrites() throws Exception {
        MachineRequirements.require(MachineCapability.DISKS);
        Path disk = Files.createDirectory(temp.resolve("s3"));
        run("mount", "-t", "tmpfs", "-o", "size=512m", "tmpfs", disk.toString());
        Path logs = Files.createDirectories(Path.of("target", "archive-soak"));
        try (S3Server store = new S3Server(disk, temp).trustedByThisJvm();
                Cluster cluster =
                        Cluster.start(new Cluster.Spec(server(store), 3, logs, Set.of(ClusterFeature.RELAYS)));
                KvClient client = KvClient.builder()
                        .endpoints(cluster.urls().toArray(String[]::new))
                        .build()) {
            assertThat(cluster.awaitStart(TIMEOUT).messages()).isEmpty();
            List<Thread> writers = IntStream.range(0, WRITERS)
                    .mapToObj(i -> new Thread(() -> write(client, i)))
                    .toList();
            writers.forEach(Thread::start);
            try {
                disturb(cluster, store, disk.resolve("ballast"));
                Wait.millis(90_000 + random.nextInt(10_000));
                assertThat(cluster.kill(cluster.nodes()).messages()).isEmpty();
            } finally {
                writing = false;
            }
            for (Thread writer : writers) {
                writer.join();
            }
            for (int node : cluster.nodes()) {
                cluster.wipe(node);
            }
            try (ArchiveReader archive = ArchiveReader.in(
                    EncryptingStore.open(store.url(S3Server.BUCKET), Optional.of(temp.resolve("key")), false))) {
                checkRandomTimes(archive);
                restoreTheCluster(archive, cluster);
            }
            assertThat(cluster.unexpectedEvents()).isEmpty();
        } finally {
            run("umount", "--lazy", disk.toString());
        }
    }

    private static void run(String... command) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder(command).start().waitFor()).as(command[0]).isZero();
    }

    /** The log reaches back about a minute, so the longer outages of the store leave gaps. */
    private LockstepServer server(S3Server store) throws IOException {
        LockstepServer plain = LockstepServer.onClassPath(List.of(
                "--archive=" + store.url(S3Server.BUCKET),
                "--archive-key-file=" + Files.writeString(temp.resolve("key"), "5e".repeat(32)),
                "--snapshot-count=3000",
                "--log-margin=100",
                "--auto-compaction-retention=1m"));
        return new LockstepServer(store.asUser(Map.of(), plain.program()), plain.extraFlags(), "");
    }

    private void write(KvClient client, int writer) {
        for (long number = 0; writing; number++) {
            String key = writer + "/" + number;
            long sent = System.currentTimeMillis();
            try {
                long revision =
                        client.keys().put(key, key.repeat(10)).revision().orElseThrow();
                writes.put(key, new Write(sent, System.currentTimeMillis(), revision, false));
            } catch (ClientException failed) {
                writes.put(key, new Write(sent, System.currentTimeMillis(), 0, failed instanceof DefiniteFailure));
            }
            Wait.millis(50);
        }
    }

    /** Each round has a fault of the store. Two of three rounds have one of the leader too. */
    private void disturb(Cluster cluster, S3Server store, Path ballast) throws IOException {
        long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("archive.minutes", 30));
        for (int round = 0; System.nanoTime() - endNanos < 0; round++) {
            Wait.millis(10_000 + random.nextInt(20_000));
            assertThat(cluster.health().awaitWrites(TIMEOUT).messages()).isEmpty();
            int leader = cluster.health().leader().orElse(1);
            int storeFault = round % 5;
            if (storeFault == S3Server.Condition.values().length) {
                fill(ballast);
            } else {
                store.condition = S3Server.Condition.values()[storeFault];
            }
            long begunMillis = System.currentTimeMillis();
            Wait.millis(random.nextInt(15_000));
            ProblemList problems = round % 3 == 0
                    ? cluster.kill(List.of(leader))
                    : round % 3 == 1 ? cluster.isolate(leader) : ProblemList.NONE;
            Wait.millis(5_000 + random.nextInt(round % 4 == 3 ? 100_000 : 20_000));
            if (round % 3 == 2) {
                assertThat(writes.values())
                        .as("A4: writes while only the store fails")
                        .anyMatch(write ->
                                write.revision() > 0 && write.sentMillis() > System.currentTimeMillis() - 30_000);
            }
            System.out.printf(
                    "round %d: the store %s, the leader %s, %d s; %d of %d puts failed%n",
                    round,
                    storeFault == 4 ? "FULL" : store.condition,
                    List.of("killed", "partitioned", "left alone").get(round % 3),
                    (System.currentTimeMillis() - begunMillis) / 1000,
                    writes.values().stream()
                            .filter(write -> write.sentMillis() > begunMillis && write.revision() == 0)
                            .count(),
                    writes.values().stream()
                            .filter(write -> write.sentMillis() > begunMillis)
                            .count());
            store.condition = S3Server.Condition.HEALTHY;
            Files.deleteIfExists(ballast);
            assertThat(problems.and(cluster.healNetwork())
                            .and(cluster.start(cluster.nodes()))
                            .messages())
                    .isEmpty();
        }
    }

    private static void fill(Path ballast) {
        try (OutputStream out = Files.newOutputStream(ballast)) {
            while (true) {
                out.write(new byte[1 << 20]);
            }
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("No space");
        }
    }

    private void checkRandomTimes(ArchiveReader archive) throws IOException {
        List<RestorableRange> stretches = archive.planner().restorableRanges();
        long from = stretches.get(0).first().millis();
        long span = archive.planner()
                        .plan(RestoreTarget.LATEST, "", note -> {})
                        .range()
                        .endMillis()
                - from;
        long covered = stretches.stream()
                .mapToLong(each -> each.endMillis() - each.first().millis())
                .sum();
        System.out.printf(
                "%d puts; %d stretches cover %d of %d s%n",
                writes.size(), stretches.size(), covered / 1000, span / 1000);
        assertThat(covered).isGreaterThan(span / 2);
        assertThat(archive.planner().coverage(RestoreTarget.time(0)).holes(RestoreTarget.LATEST))
                .isEmpty();
        for (int restored = 0; restored < RESTORES; ) {
            long millis = from + random.nextLong(span);
            if (stretches.stream().noneMatch(each -> each.first().millis() <= millis && millis <= each.endMillis())) {
                assertThatThrownBy(
                                () -> archive.restore(RestoreTarget.time(millis), "", temp, ReadProgressListener.NONE))
                        .hasMessageContaining("the last good time");
                continue;
            }
            try (ReplayedState replay =
                    archive.restore(RestoreTarget.time(millis), "", temp, ReadProgressListener.NONE)) {
                Map<String, Long> revisions = new HashMap<>();
                for (List<KeyValue> page = replay.page(ALL, ALL);
                        !page.isEmpty();
                        page = replay.page(page.get(page.size() - 1).getKey().concat(ALL), ALL)) {
                    page.forEach(key -> revisions.put(key.getKey().toStringUtf8(), key.getModRevision()));
                }
                check(millis, revisions);
                System.out.printf(
                        "restore %d, %d s into the run: %d keys, as A2 demands%n",
                        ++restored, (millis - from) / 1000, revisions.size());
            }
        }
        for (RestorableRange range : stretches) {
            ArchiveVerifier.of(archive, range, temp, ReadProgressListener.NONE);
        }
    }

    /** All processes share one clock, so no error is allowed. */
    private void check(long millis, Map<String, Long> revisions) {
        List<String> wrong = new ArrayList<>();
        writes.forEach((key, write) -> {
            Long found = revisions.get(key);
            boolean isOwed = write.revision() > 0 && write.endedMillis() < millis;
            boolean isForbidden = write.sentMillis() > millis || write.isRefused();
            if (found == null ? isOwed : isForbidden || (write.revision() > 0 && write.revision() != found)) {
                wrong.add(key + " " + write + " has revision " + found);
            }
        });
        assertThat(wrong.stream().limit(10)).as("A2 at " + millis).isEmpty();
    }

    private void restoreTheCluster(ArchiveReader archive, Cluster cluster) throws IOException {
        long latest = archive.planner()
                .plan(RestoreTarget.LATEST, "", note -> {})
                .range()
                .endMillis();
        long lastAcknowledged = writes.values().stream()
                .filter(write -> write.revision() > 0)
                .mapToLong(Write::endedMillis)
                .max()
                .orElseThrow();
        System.out.printf("the writes of the last %.1f s are lost%n", (lastAcknowledged - latest) / 1000.0);
        Path file = temp.resolve("latest.db");
        try (ReplayedState replay = archive.restore(RestoreTarget.LATEST, "", temp, ReadProgressListener.NONE);
                OutputStream out = Files.newOutputStream(file)) {
            replay.writeTo(out);
        }
        new NodeBackup(1, file, BackupManifest.getDefaultInstance()).restore(cluster, List.of());
        assertThat(cluster.start(cluster.nodes())
                        .and(cluster.health().awaitWrites(TIMEOUT))
                        .messages())
                .isEmpty();
        Map<String, Long> revisions = new HashMap<>();
        try (KvClient client = KvClient.builder()
                .endpoints(cluster.urls().toArray(String[]::new))
                .timeout(TIMEOUT)
                .build()) {
            client.keys().scan("", key -> revisions.put(key.key(), key.modRevision()));
        }
        check(latest, revisions);
        System.out.printf("the restored cluster serves %d keys%n", revisions.size());
    }
}
