package io.lockstep.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.KvRun;
import io.lockstep.client.KvClient;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.boot.wiring.HostEnvironment;
import io.lockstep.node.boot.wiring.Node;
import io.lockstep.node.boot.wiring.SimulatedPeerFaults;
import io.lockstep.node.boot.wiring.StartupCatchUpWait;
import io.lockstep.node.config.NodeFlags;
import io.lockstep.proto.history.RevisionAtRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("full")
final class WrongClockTest {
    private static final long YEAR_MINUTES = Duration.ofDays(365).toMinutes();

    private final Instant begin = Instant.now().minusSeconds(3600).truncatedTo(ChronoUnit.SECONDS);

    /** The test's thread sets these, and the nodes' threads read them. */
    private final List<AtomicLong> minutes =
            Stream.generate(AtomicLong::new).limit(3).toList();

    private final AtomicLong skippedNanos = new AtomicLong();
    private final List<Node> nodes = new ArrayList<>();
    private final List<String> endpoints = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        nodes.forEach(Node::close);
    }

    private void start(int count, String... more) throws Exception {
        List<String> peers = Stream.generate(WrongClockTest::url).limit(count).toList();
        for (int i = 0; i < count; i++) {
            endpoints.add(url());
            Stream<String> own = Stream.of(
                    "--name=n" + i,
                    "--data-dir=" + folder.resolve("n" + i),
                    "--listen-peer-urls=" + peers.get(i),
                    "--initial-advertise-peer-urls=" + peers.get(i),
                    "--listen-client-urls=" + endpoints.get(i),
                    "--advertise-client-urls=" + endpoints.get(i),
                    IntStream.range(0, count)
                            .mapToObj(each -> "n" + each + "=" + peers.get(each))
                            .collect(Collectors.joining(",", "--initial-cluster=", "")));
            NodeFlags flags = CommandLine.populateCommand(
                    new NodeFlags(), Stream.concat(own, Stream.of(more)).toArray(String[]::new));
            var host = new HostEnvironment(
                    (what, cause) -> {}, level -> {}, new SimulatedPeerFaults(), clock(i), StartupCatchUpWait.NONE);
            nodes.add(Node.start(flags.toConfig(), host));
        }
    }

    private static String url() {
        return "http://127.0.0.1:" + TestPortAllocator.take();
    }

    private MaintenanceClock clock(int node) {
        return new MaintenanceClock() {
            @Override
            public long nanoTime() {
                return System.nanoTime() + skippedNanos.get();
            }

            @Override
            public long wallMillis() {
                return minute(minutes.get(node).get()).toEpochMilli();
            }

            @Override
            public void onAdvance(Runnable catchUp) {}
        };
    }

    private Instant minute(long minute) {
        return begin.plus(Duration.ofMinutes(minute));
    }

    private KvRun.Result kv(String line) {
        return new KvRun(
                        Map.of("LOCKSTEP_ENDPOINTS", String.join(",", endpoints), "LOCKSTEP_COMMAND_TIMEOUT", "1m"),
                        folder)
                .run(line.split(" "));
    }

    private void putAt(long minute, String key, String value) {
        minutes.get(0).set(minute);
        assertThat(kv("put " + key + " " + value).exitCode()).isZero();
    }

    /** Returns the notes of {@code kv status}, once a comparison of the clocks has led to such a one. */
    private String awaitNote(String part) {
        return await().atMost(Duration.ofMinutes(1))
                .until(
                        () -> {
                            skippedNanos.addAndGet(Duration.ofSeconds(5).toNanos());
                            return kv("status").err();
                        },
                        notes -> notes.contains(part));
    }

    @Test
    void clockOnceAhead_compactsNothing_andEachTimeGivesTheTrueStateOrARefusalWhoseAdviceWorks() throws Exception {
        start(1, "--auto-compaction-retention=24h");
        putAt(1, "app/early", "1");
        putAt(YEAR_MINUTES, "other", "1");
        putAt(YEAR_MINUTES, "other", "2");
        skippedNanos.addAndGet(Duration.ofHours(2).toNanos()); // the retention makes its next check
        awaitNote("jump");
        putAt(10, "app/late", "1");
        putAt(20, "app/early", "mistake");

        KvRun.Result undone = kv("undo app/ --prefix --yes --to " + minute(15));
        assertThat(undone.err()).contains("were ignored", "had revision 5");
        assertThat(undone.out()).startsWith("put app/early 1 ").endsWith("\n1 key written\n");

        for (String command : List.of("undo other --yes --to ", "get other --at ", "history other --since ")) {
            KvRun.Result refused = kv(command + minute(5));
            assertThat(refused.exitCode()).isOne();
            assertThat(refused.out()).isEmpty();
            assertThat(refused.err())
                    .contains(command.startsWith("history") ? "--since 3  after revision 2 of" : " 2  after revision 2")
                    .contains("(PUT app/early by client 127.0.0.1), before revision 3 of", "after revision 4 of");
        }
        assertThat(kv("get other --at 3").out()).isEqualTo("other\n1\n");
        assertThat(kv("history other --since 4").out()).isEqualTo("4\tPUT\t2\n");
        assertThat(kv("undo other --yes --to 2").out()).startsWith("delete other");
        try (KvClient client = KvClient.builder().endpoints(endpoints.get(0)).build()) {
            assertThatThrownBy(() -> client.keys().revisionAt(minute(5)))
                    .hasMessageContaining("ambiguous")
                    .hasMessageContaining(", or 4 of ");
        }
    }

    @Test
    void archive_thatEndedAnHourAgo_failsTheCheckOfRecentTimes() throws Exception {
        String archive = folder.resolve("archive").toString();
        start(1, "--archive=" + archive);
        putAt(1, "k", "v");
        await().atMost(Duration.ofMinutes(1))
                .until(() -> kv("archive verify " + archive).exitCode() == 0);

        KvRun.Result recent = kv("archive verify " + archive + " --since 2");

        assertThat(recent.err()).hasLineCount(1).contains("minutes can't be restored");
        assertThat(recent.exitCode()).isOne();
    }

    @Test
    void clientAheadOfTheCluster_aTimeThatOnlyItHasReached_isRefused() throws Exception {
        start(1);
        putAt(1, "k", "good");
        putAt(20, "k", "mistake");

        for (String command : List.of("get k --at 10m", "undo k --yes --to 10m", "history k --since 10m")) {
            KvRun.Result refused = kv(command);
            assertThat(refused.exitCode()).isOne();
            assertThat(refused.err()).contains("is in the future: correct the clock that is wrong", "the newest is 3");
        }
        assertThat(kv("get k --at now").out()).isEqualTo("k\nmistake\n");
        KvRun.Result advised = kv("get k --at " + minute(10));
        assertThat(advised.out()).isEqualTo("k\ngood\n");
        assertThat(advised.err()).contains("this machine's clock says");
    }

    @Test
    void oneWrongClockOfThree_isNamedByStatus() throws Exception {
        minutes.get(1).set(-180);
        start(3);

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(awaitNote("3 hours behind the other members'")
                                .lines()
                                .filter(line -> line.contains("has a clock")))
                        .singleElement()
                        .asString()
                        .startsWith(endpoints.get(1)));
        assertThat(kv("put k v").exitCode()).isZero();
        try (KvClient client = KvClient.builder().endpoints(endpoints.get(1)).build()) {
            var now = RevisionAtRequest.newBuilder()
                    .setTimeMillis(begin.toEpochMilli())
                    .build();
            assertThat(client.raw().revisionAt(now).join().getClusterMillis())
                    .as("the member with the wrong clock answers with the time of the others")
                    .isEqualTo(begin.toEpochMilli());
        }
    }
}
