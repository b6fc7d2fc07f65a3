package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.Consistency;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Lease;
import io.lockstep.client.Mutex;
import io.lockstep.client.Txn;
import io.lockstep.client.WorkQueue;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeFlags;
import io.lockstep.node.datadir.backup.EtcdDataReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Programs that were compiled against a release run unchanged with today's client, and both clients work side by side. */
@Tag("full")
@Timeout(300)
final class ReleasedProgramsTest {
    private static final Duration WAIT = Duration.ofSeconds(60);
    /** For a lock that is known to be held. */
    private static final Duration BRIEFLY = Duration.ofMillis(500);

    private static final Map<Release, ReleasedPrograms> PROGRAMS = new EnumMap<>(Release.class);

    @TempDir
    static Path temp;

    private static KvNode node;
    private static String endpoint;
    private static KvClient client;
    private static Keyspace keys;

    @BeforeAll
    static void start() throws IOException, URISyntaxException {
        for (Release release : releases()) {
            PROGRAMS.put(release, new ReleasedPrograms(release, temp.resolve(release.version)));
        }
        node = startNode("node");
        endpoint = endpointOf(node);
        client = KvClient.builder()
                .endpoints(endpoint)
                .timeout(WAIT)
                .leaseTtl(WAIT)
                .build();
        keys = client.keys();
        keys.put("ready", "yes");
    }

    /** Building a release takes a minute, so those in the middle need {@code -Psoak}. */
    static List<Release> releases() {
        return Boolean.getBoolean("lockstep.soak")
                ? List.of(Release.values())
                : List.of(Release.V0_1_0, Release.LATEST);
    }

    /** 0.1.0 has no counters and no queues. */
    static Stream<Release> releasesAfterTheFirst() {
        return releases().stream().skip(1);
    }

    /** The tour of a release that is not built runs with the latest one instead. */
    private static ReleasedPrograms toursOf(Release release) {
        return PROGRAMS.getOrDefault(release, PROGRAMS.get(Release.LATEST));
    }

    private static KvNode startNode(String name) {
        return KvNode.start(NodeConfig.embedded(temp.resolve(name))
                .clientUrls("http://127.0.0.1:0")
                .build());
    }

    /** A client reads a peer's endpoints from its member list, where a node publishes them just after its start. */
    private static void awaitPublishedUrls(KvNode started) {
        try (KvClient own = KvClient.builder().endpoints(endpointOf(started)).build()) {
            MixedVersionsTest.until(() -> own.cluster()
                            .members(Consistency.linearizable())
                            .join()
                            .getMembers(0)
                            .getClientURLsCount()
                    > 0);
        }
    }

    private static String endpointOf(KvNode node) {
        return "127.0.0.1:" + node.clientAddresses().get(0).getPort();
    }

    @AfterAll
    static void stop() throws IOException {
        if (node != null) {
            client.close();
            node.close();
        }
        for (ReleasedPrograms programs : PROGRAMS.values()) {
            programs.close();
        }
    }

    @Test
    void backup_ofAReleasedClient_isCompleteWhereEtcdsClientsGetEtcdsFormat() throws IOException {
        String address = "http://127.0.0.1:" + TestPortAllocator.take();
        NodeConfig config = CommandLine.populateCommand(
                        new NodeFlags(),
                        "--snapshot-format=etcd",
                        "--data-dir=" + temp.resolve("for-etcd"),
                        "--listen-client-urls=" + address,
                        "--listen-peer-urls=http://127.0.0.1:" + TestPortAllocator.take())
                .toConfig();
        try (KvNode member = KvNode.start(config)) {
            awaitPublishedUrls(member);
            Path file = temp.resolve("released.db");
            PROGRAMS.get(Release.LATEST).callWithItsClient("BackupSaver.save", address, file);

            assertThat(file).isNotEmptyFile();
            assertThat(EtcdDataReader.isAt(file)).isFalse();
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void classPath_ofARelease_hasOneProtobuf(Release release) throws IOException {
        assertThat(Release.urls(release.classPath()))
                .filteredOn(jar -> jar.getPath().matches(".*/protobuf-java-[0-9.]+jar"))
                .hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void sources_withTodaysClient_stillCompile(Release release, @TempDir Path classes) throws IOException {
        PROGRAMS.get(release).compileWithTodaysClient(classes);

        assertThat(classes.resolve("io/lockstep/examples/ShopCommand.class")).exists();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void examples_withTodaysClient_keepTheirInvariants(Release release) throws ReflectiveOperationException {
        for (String example : List.of("shop", "bank", "leaderboard", "document")) {
            StringWriter printed = new StringWriter();
            int exitCode = PROGRAMS.get(release)
                    .examples()
                    .setOut(new PrintWriter(printed))
                    .setErr(new PrintWriter(printed))
                    .execute(example, "--endpoints", endpoint, "--seconds", "1");

            assertThat(exitCode).as("%s: %s", example, printed).isZero();
            assertThat(printed.toString()).contains("ok: ");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "V0_1_0, FirstTour, fenced after a loss: false",
        "V0_2_0, FirstTour, fenced after a loss: false",
        "V0_2_0, SecondTour, after a release: 2",
        "V0_3_0, ThirdTour, handled: delayed",
        "V0_4_0, FourthTour, at that time: tea",
        "V0_5_0, FifthTour, found by its time: true",
        "V0_6_0, SixthTour, granted for: 600",
        "V0_7_0, SeventhTour, page that is too large: RESOURCE_EXHAUSTED"
    })
    void tour_withTodaysClient_seesWhatItSawWithItsOwn(Release release, String tour, String oneLine) {
        ReleasedPrograms programs = toursOf(release);

        Object then = programs.callWithItsClient(tour + ".run", endpoint, release + tour + "-then/");
        Object today = programs.callWithTodaysClient(tour + ".run", endpoint, release + tour + "-today/");

        assertThat(then).asString().contains(oneLine);
        assertThat(today).isEqualTo(then);
    }

    @ParameterizedTest
    @CsvSource({"V0_3_0, ThirdTour, merged at the peer: pen+tea", "V0_4_0, FourthTour, rule at the peer: NEWEST"})
    void sharing_withTodaysClient_seesWhatItSawWithItsOwn(Release release, String tour, String oneLine) {
        ReleasedPrograms programs = toursOf(release);
        try (KvNode other = startNode(tour)) {
            awaitPublishedUrls(other);
            Object then = programs.callWithItsClient(tour + ".share", endpoint, endpointOf(other), tour + "-then/");
            Object today =
                    programs.callWithTodaysClient(tour + ".share", endpoint, endpointOf(other), tour + "-today/");

            assertThat(then).asString().contains(oneLine);
            assertThat(today).isEqualTo(then);
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void lock_ofAReleasedClientAndTodaysMutex_excludeEachOther(Release release) {
        ReleasedPrograms programs = PROGRAMS.get(release);
        String name = "lock-" + release;
        Mutex mutex = keys.mutex(name);
        List<Boolean> enteredToo = new ArrayList<>();
        Runnable tryToo = () -> enteredToo.add(mutex.tryLock());
        Runnable nothing = () -> {};

        programs.callWithItsClient("Locker.runLocked", endpoint, name, WAIT, tryToo);
        assertThat(enteredToo).containsExactly(false);

        mutex.lock();
        try {
            assertThat(programs.callWithItsClient("Locker.runLocked", endpoint, name, BRIEFLY, nothing))
                    .isEqualTo(false);
        } finally {
            mutex.unlock();
        }
        assertThat(programs.callWithItsClient("Locker.runLocked", endpoint, name, WAIT, nothing))
                .isEqualTo(true);
    }

    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    @ParameterizedTest
    @ValueSource(strings = {"mutex", "campaign", "read", "write", "permit"})
    void recipe_ofTheThirdRelease_andTodaysRecipes_excludeEachOtherWhereThatReleaseLooks(String old) {
        ReleasedPrograms programs = PROGRAMS.get(Release.V0_3_0);
        Set<String> oldWaitsFor = switch (old) {
            case "read" -> Set.of("write");
            case "write" -> Set.of("read", "write");
            case "permit" -> Set.of("permit");
            default -> Set.of("mutex", "campaign", "read", "write", "permit");
        };
        Runnable nothing = () -> {};
        for (String today : List.of("mutex", "campaign", "read", "write", "permit")) {
            String name = old + "-" + today;
            List<Object> second = new ArrayList<>();
            Runnable todays = () ->
                    second.add(programs.callWithTodaysClient("Holder.runHolding", endpoint, today, name, nothing));
            Runnable olds =
                    () -> second.add(programs.callWithItsClient("Holder.runHolding", endpoint, old, name, nothing));

            programs.callWithItsClient("Holder.runHolding", endpoint, old, name, todays);
            programs.callWithTodaysClient("Holder.runHolding", endpoint, today, name, olds);

            assertThat(second).as(name).containsExactly(name.equals("read-read"), !oldWaitsFor.contains(today));
        }
    }

    @ParameterizedTest
    @MethodSource("releasesAfterTheFirst")
    void counter_ofAReleasedClientAndTodays_isTheSame(Release release) {
        ReleasedPrograms programs = PROGRAMS.get(release);
        String name = "visits-" + release;

        assertThat(keys.counter(name).add(1)).isEqualTo(1);
        assertThat(programs.callWithItsClient("Sharer.count", endpoint, name, 10L))
                .isEqualTo(11L);
        assertThat(keys.counter(name).add(100)).isEqualTo(111);
    }

    @ParameterizedTest
    @MethodSource("releasesAfterTheFirst")
    void queue_ofAReleasedClientAndTodays_givesEachItemToOneOfThemInOrder(Release release) {
        ReleasedPrograms programs = PROGRAMS.get(release);
        WorkQueue queue = keys.queue("jobs");
        queue.add("a");
        programs.callWithItsClient("Sharer.add", endpoint, "jobs", "b");
        keys.commitOnce(Txn.of(queue.adding("c")));
        programs.callWithItsClient("Sharer.add", endpoint, "jobs", "d");
        List<String> taken = new ArrayList<>();

        try (Lease lease = keys.openLease(WAIT)) {
            // Each client takes an item while the other one holds the item before it.
            List<WorkQueue.Item> held = new ArrayList<>();
            Consumer<String> work = value -> {
                held.add(queue.take(lease, WAIT).orElseThrow());
                taken.add(value + " by the release");
                taken.add(held.get(held.size() - 1).value() + " by today's");
            };
            programs.callWithItsClient("Sharer.work", endpoint, "jobs", work);
            programs.callWithItsClient("Sharer.work", endpoint, "jobs", work);
            held.forEach(WorkQueue.Item::done);
        }

        assertThat(taken).containsExactly("a by the release", "b by today's", "c by the release", "d by today's");
        assertThat(queue.length()).isZero();
    }
}
