package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.Member;
import io.lockstep.api.MemberListRequest;
import io.lockstep.api.MemberUpdateRequest;
import io.lockstep.client.KvClient;
import io.lockstep.harness.cluster.AdminClient;
import io.lockstep.harness.cluster.NodeProbe;
import io.lockstep.harness.cluster.NodeStatus;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CheckerInput;
import io.lockstep.jepsen.check.RevisionOrderChecker;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.client.EventLogReconstructor;
import io.lockstep.jepsen.client.NodeClient;
import io.lockstep.jepsen.history.HistoryRecorder;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.workload.Workload;
import io.lockstep.jepsen.workload.WorkloadCatalog;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.error.KvError;
import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.BatchResponse;
import io.lockstep.proto.write.TicketRequest;
import io.lockstep.proto.write.WritesGrpc;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The way of {@link UpgradeTest} in seconds: members of both versions in one JVM, under less load. Every operation is judged as under faults.
 */
@Tag("full")
@Timeout(400)
final class MixedVersionsTest {
    private static final String HOST = "127.0.0.1";
    private static final String TODAY = "today";
    private static final String RELEASED = Release.LATEST.version;
    private static final String NOT_YET = "needs newer software on every member";
    private static final int MEMBERS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final long PAUSE_MICROS = 30_000;
    private static final Duration ELECTION = Duration.ofSeconds(2);

    @TempDir
    Path temp;

    private final Map<String, String> peers = new LinkedHashMap<>();
    private final List<Integer> clientPorts = new ArrayList<>();
    private final AutoCloseable[] nodes = new AutoCloseable[MEMBERS];
    private final String[] versions = new String[MEMBERS];
    private final Workload workload = WorkloadCatalog.create("append", MEMBERS, false);
    private final HistoryRecorder recorder = new HistoryRecorder();
    /** Which version each member ran, from a moment on. */
    private final Map<Long, String> stages = new LinkedHashMap<>();

    /** Read by the clients' threads. */
    private volatile boolean over;

    private URLClassLoader released;

    @BeforeEach
    void nameTheNewestKey() {
        System.setProperty(Release.NEWEST_KEY_PROPERTY, Release.NEWEST_KEY);
    }

    @AfterEach
    void close() throws Exception {
        over = true;
        System.clearProperty(Release.NEWEST_KEY_PROPERTY);
        for (AutoCloseable node : nodes) {
            if (node != null) {
                node.close();
            }
        }
        if (released != null) {
            released.close();
        }
    }

    @Test
    void members_upgradedAndBackAndAgain_holdTheSameAtEachStep() throws Exception {
        startReleased();
        long originNanos = System.nanoTime();
        List<Thread> clients = startClients();
        compare();
        Runnable retry = grantOnce();
        for (String version : List.of(TODAY, RELEASED, TODAY)) {
            for (int member = 0; member < MEMBERS; member++) {
                if (Release.HAS_NEWER_LEVEL && version.equals(TODAY) && member > 0) {
                    assertThatThrownBy(() -> useNewestLevel(0)).hasMessageContaining(NOT_YET);
                }
                nodes[member].close();
                start(member, version);
                compare();
                retry.run();
            }
        }
        // Both versions execute a change that either one has proposed.
        nodes[0].close();
        start(0, RELEASED);
        compare();
        addPeerUrl(0);
        addPeerUrl(1);
        nodes[0].close();
        start(0, TODAY);
        // The last one may not have said yet what it can execute.
        until(() -> useNewestLevel(0));
        nodes[0].close();
        if (Release.HAS_NEWER_LEVEL) {
            assertThatThrownBy(() -> start(0, RELEASED)).hasMessageContaining(Release.REFUSAL);
        } else {
            start(0, RELEASED);
            compare();
            nodes[0].close();
        }
        start(0, TODAY);
        compare();
        retry.run();
        over = true;
        for (Thread client : clients) {
            client.join();
        }
        judge(originNanos);
    }

    /** Grants a lease by a numbered write. Returns a check that each member answers its retry with the first outcome. */
    private Runnable grantOnce() {
        BatchRequest.Builder batch = BatchRequest.newBuilder();
        batch.addWritesBuilder().getLeaseGrantBuilder().setID(77).setTTL(3600);
        String ticket = numbered(0, writes -> writes.ticket(TicketRequest.getDefaultInstance()))
                .getTicket();
        batch.getIdBuilder().setTicket(ticket).setWriter("one-writer").setSequence(1);
        Runnable retry = () -> {
            for (int member = 0; member < MEMBERS; member++) {
                BatchResponse response = numbered(member, writes -> writes.batch(batch.build()));
                assertThat(response.getResults(0).hasLeaseGrant())
                        .as("a second grant would be rejected")
                        .isTrue();
            }
        };
        retry.run();
        return retry;
    }

    private <R> R numbered(int member, Function<WritesGrpc.WritesBlockingStub, R> call) {
        return withChannel(member, channel -> {
            List<R> response = new ArrayList<>();
            until(() -> response.add(call.apply(WritesGrpc.newBlockingStub(channel))));
            return response.get(0);
        });
    }

    private <R> R withChannel(int member, Function<ManagedChannel, R> call) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(HOST, clientPorts.get(member))
                .usePlaintext()
                .build();
        try {
            return call.apply(channel);
        } finally {
            channel.shutdownNow();
        }
    }

    private void startReleased() throws Exception {
        released = Release.LATEST.classes();
        for (int member = 0; member < MEMBERS; member++) {
            peers.put("m" + member, "http://" + HOST + ":" + TestPortAllocator.take());
            clientPorts.add(TestPortAllocator.take());
        }
        for (int member = 0; member < MEMBERS; member++) {
            start(member, RELEASED);
        }
        AdminClient admin = new AdminClient(HOST + ":" + clientPorts.get(0), AdminClient.TIMEOUT);
        until(() -> admin.ask(client -> client.sites().finishUpgrade()) != null);
        compare();
    }

    @Test
    void deletions_aroundTheBoundOfACommand_haveTheSameOutcomeInBothVersions() throws Exception {
        startReleased();
        for (int member = 1; member < MEMBERS; member++) {
            nodes[member].close();
            start(member, TODAY);
            compare();
        }
        try (BoundaryDeletions deletions = new BoundaryDeletions(HOST, clientPorts)) {
            deletions.fillToBound(1);
            assertThat(deletions.errorsAfterPuts()).containsOnly(KvError.COMMAND_CHANGES_TOO_MUCH.text());
            assertThat(deletions.errorsAfterPuts("x")).containsOnly(KvError.DUPLICATE_KEY.text());
            assertThat(deletions.errorsAfterPuts("z")).containsOnly(KvError.COMMAND_CHANGES_TOO_MUCH.text());
            deletions.fillToBound(0);
            assertThat(deletions.delete()).isEqualTo(BoundaryDeletions.KEYS);
        }
        compare();
    }

    /** One for each member. */
    private List<Thread> startClients() {
        List<Thread> threads = new ArrayList<>();
        for (int member = 0; member < MEMBERS; member++) {
            int node = member + 1;
            ClientWorker.Settings settings = new ClientWorker.Settings(member, MEMBERS, 1, PAUSE_MICROS, false, false);
            Thread thread = new Thread(() -> {
                try (NodeClient caller = new NodeClient(HOST, clientPorts.get(node - 1))) {
                    ClientWorker.Target target = new ClientWorker.Target(node, caller);
                    new ClientWorker(settings, List.of(target), workload, recorder, () -> !over).run();
                }
            });
            thread.setDaemon(true);
            thread.start();
            threads.add(thread);
        }
        return threads;
    }

    private void judge(long originNanos) {
        List<Operation> history = recorder.history();
        List<CheckResult> results = new ArrayList<>(workload.check(new CheckerInput(history, originNanos, Map.of())));
        try (NodeClient client = new NodeClient(HOST, clientPorts.get(1))) {
            results.add(RevisionOrderChecker.check(history, EventLogReconstructor.read(client), originNanos));
        }
        String report = UpgradeTest.table(stages, history) + TextReport.verdicts(results);
        System.out.println(report);
        assertThat(results).as(report).allMatch(result -> result.verdict() == Verdict.VALID);
        assertThat(history).as(report).anyMatch(Operation::changedStore);
    }

    private void start(int member, String version) throws Exception {
        String name = "m" + member;
        Path directory = temp.resolve(name);
        String clientUrl = "http://" + HOST + ":" + clientPorts.get(member);
        nodes[member] = version.equals(TODAY)
                ? KvNode.start(NodeConfig.embedded(directory)
                        .memberOf(name, peers, ReleasedNode.TOKEN)
                        .clientUrls(clientUrl)
                        .timing(ELECTION.dividedBy(10), ELECTION)
                        .build())
                : ReleasedNode.start(released, directory, name, peers, clientUrl, ELECTION);
        versions[member] = version;
    }

    static void until(Callable<Boolean> done) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Exception last = null;
        while (System.nanoTime() - deadline < 0) {
            try {
                if (done.call()) {
                    return;
                }
            } catch (Exception notYet) {
                last = notYet;
            }
            Wait.millis(50);
        }
        throw new AssertionError("not within " + TIMEOUT, last);
    }

    /** Returns true, or fails. */
    private boolean useNewestLevel(int member) {
        try (KvClient client = KvClient.builder()
                .endpoints(HOST + ":" + clientPorts.get(member))
                .numberedWrites(false)
                .build()) {
            client.keys().async().delete(Release.NEWEST_KEY).join();
            return true;
        }
    }

    /**
     * Asks this member to give the first one in the list another peer URL, and checks that all members list it.
     */
    private void addPeerUrl(int proposer) {
        Member first = firstListedBy(proposer);
        MemberUpdateRequest update = MemberUpdateRequest.newBuilder()
                .setID(first.getID())
                .addAllPeerURLs(first.getPeerURLsList())
                .addPeerURLs("http://" + HOST + ":" + TestPortAllocator.take())
                .build();
        withChannel(proposer, channel -> ClusterGrpc.newBlockingStub(channel).memberUpdate(update));
        for (int member = 0; member < MEMBERS; member++) {
            assertThat(firstListedBy(member).getPeerURLsList()).isEqualTo(update.getPeerURLsList());
        }
    }

    private Member firstListedBy(int member) {
        MemberListRequest request =
                MemberListRequest.newBuilder().setLinearizable(true).build();
        return withChannel(
                        member, channel -> ClusterGrpc.newBlockingStub(channel).memberList(request))
                .getMembers(0);
    }

    /** Each member takes a write, and all hold the same at the newest revision that each of them has. */
    private void compare() {
        List<NodeClient> clients =
                clientPorts.stream().map(port -> new NodeClient(HOST, port)).toList();
        List<NodeProbe> probes =
                clientPorts.stream().map(port -> new NodeProbe(HOST, port)).toList();
        try {
            probes.forEach(probe -> until(probe::acknowledgesWrite));
            long revision = probes.stream()
                    .mapToLong(probe -> probe.status().map(NodeStatus::revision).orElse(0L))
                    .min()
                    .orElseThrow();
            Map<String, Long> hashes = IntStream.range(0, MEMBERS)
                    .boxed()
                    .collect(Collectors.toMap(
                            member -> "m" + member,
                            member -> clients.get(member).hash(revision)));
            assertThat(hashes.values().stream().distinct())
                    .as("of " + String.join(" ", versions) + " at revision " + revision + ": " + hashes)
                    .hasSize(1);
            stages.put(System.nanoTime(), String.join(" ", versions));
        } finally {
            clients.forEach(NodeClient::close);
            probes.forEach(NodeProbe::close);
        }
    }
}
