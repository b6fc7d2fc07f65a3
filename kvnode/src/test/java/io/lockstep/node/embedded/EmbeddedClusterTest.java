package io.lockstep.node.embedded;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Faults on three real nodes. */
class EmbeddedClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static EmbeddedCluster cluster;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(3);
        System.out.println("ready after " + cluster.startupTime().toMillis() + " ms");
    }

    @AfterEach
    void recover() {
        cluster.recover();
    }

    @AfterAll
    static void close() {
        cluster.close();
        assertThat(cluster.directory()).doesNotExist();
    }

    private static int anotherThan(int node) {
        return (node + 1) % 3;
    }

    private static int awaitOtherLeader(int old) {
        return await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> cluster.leader().orElse(old), leader -> leader != old);
    }

    private static void put(int node, String key, String value) {
        Elections.repeatAfterOne(cluster, () -> Calls.put(cluster.channel(node), key, value));
    }

    private static String get(int node, String key) {
        return Elections.repeatAfterOne(cluster, () -> Calls.get(cluster.channel(node), key));
    }

    @Test
    void start_threeNodes_answersOnEach() {
        put(0, "all", "1");
        for (int node = 0; node < 3; node++) {
            assertThat(get(node, "all")).isEqualTo("1");
        }
        assertThat(cluster.endpoints()).hasSize(3).doesNotHaveDuplicates();
        assertThat(Files.exists(cluster.directory())).isTrue();
    }

    private static double roundsOfTheLeader() throws Exception {
        return metric(cluster.awaitLeader(), "lockstep_read_index_rounds_total");
    }

    private static double metric(int node, String name) throws Exception {
        String metrics = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(cluster.endpoint(node) + "/metrics"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
        Matcher line = Pattern.compile("(?m)^" + name + " (\\S+)").matcher(metrics);
        assertThat(line.find()).as(name).isTrue();
        return Double.parseDouble(line.group(1));
    }

    /** Small commands with large responses: one client could fill the member's memory with responses that wait for a paused member. */
    @Test
    @Tag("full")
    void putAcknowledgedByAll_moreResponsesThanMayWait_areSentAtOnceAndOthersGoOn() throws Exception {
        int leader = cluster.awaitLeader();
        int paused = anotherThan(leader);
        Calls.put(cluster.channel(leader), "large", "x".repeat(1 << 20));
        double before = metric(leader, "lockstep_writes_not_awaited_total");
        cluster.pause(paused);

        Metadata all = new Metadata();
        all.put(Metadata.Key.of("lockstep-ack", Metadata.ASCII_STRING_MARSHALLER), "all");
        TxnRequest smallWithLargeResponse = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestPut(putRequest("small")))
                .addSuccess(RequestOp.newBuilder().setRequestRange(Calls.range("large")))
                .build();
        List<ListenableFuture<TxnResponse>> greedy = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            greedy.add(KVGrpc.newFutureStub(cluster.channel(leader))
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(all))
                    .withDeadlineAfter(20, TimeUnit.SECONDS)
                    .txn(smallWithLargeResponse));
        }
        Calls.put(cluster.channel(leader), "another", "goes on");
        assertThat(Calls.get(cluster.channel(leader), "another")).isEqualTo("goes on");

        for (ListenableFuture<TxnResponse> each : greedy) {
            assertThat(each.get().getHeader().getAckMissingList()).isNotEmpty();
        }
        assertThat(metric(leader, "lockstep_writes_not_awaited_total") - before).isPositive();
    }

    /** The follower that asks confirms the leader: a round would cost every member messages. */
    @Test
    @Tag("full")
    void get_throughAFollower_seesTheLastPut_withoutARoundOfTheLeader() throws Exception {
        int reads = 50;
        int leader = cluster.awaitLeader();
        double before = roundsOfTheLeader();
        for (int read = 0; read < reads; read++) {
            String newest = "v" + read;
            Calls.put(cluster.channel(leader), "round", newest);
            assertThat(Calls.get(cluster.channel(anotherThan(leader)), "round")).isEqualTo(newest);
        }
        assertThat(roundsOfTheLeader() - before)
                .as("those that look up who votes, or keep the bound of staleness low")
                .isLessThan(reads / 2.0);
    }

    @Test
    void isolate_leader_anotherLeadsAndTheOldOneAnswersOnlyStaleReads() {
        put(0, "cut", "before");
        int old = cluster.awaitLeader();
        assertThat(get(old, "cut")).isEqualTo("before");
        cluster.isolate(old);
        int leader = awaitOtherLeader(old);
        cluster.awaitReady(TIMEOUT);
        put(leader, "cut", "after");

        assertThatThrownBy(() -> Calls.get(cluster.channel(old), "cut"))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("etcdserver: no leader");
        assertThat(Calls.staleGet(cluster.channel(old), "cut")).isEqualTo("before");

        cluster.heal();
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(Calls.staleGet(cluster.channel(old), "cut")).isEqualTo("after"));
        assertThat(get(old, "cut")).isEqualTo("after");
    }

    @Test
    @Tag("full")
    void isolate_leader_refusesALinearizableReadWithinFiveSeconds() {
        int old = cluster.awaitLeader();
        cluster.isolate(old);
        awaitOtherLeader(old);

        assertThatThrownBy(() -> Calls.kv(cluster.channel(old))
                        .withDeadlineAfter(5, TimeUnit.SECONDS)
                        .range(Calls.range("any").build()))
                .hasMessageContaining("etcdserver: no leader");
    }

    @Test
    @Tag("full")
    void put_noLeaderForMoreThanAnElection_isWrittenOnceTheMajorityIsBack() throws Exception {
        int old = cluster.awaitLeader();
        cluster.isolate(old);
        await().atMost(TIMEOUT).until(() -> cluster.node(old).leaderId() == 0);
        CompletableFuture<Long> put =
                CompletableFuture.supplyAsync(() -> Calls.put(cluster.channel(old), "patient", "1"));
        await().pollDelay(Duration.ofSeconds(1)).until(() -> !put.isDone());
        cluster.heal();
        put.get(60, TimeUnit.SECONDS);
        assertThat(Calls.get(cluster.channel(old), "patient")).isEqualTo("1");
    }

    @Test
    @Tag("full")
    void recover_inAnInterruptedThread_restartsTheNodeAndKeepsTheInterrupt() {
        cluster.kill(1);
        Thread.currentThread().interrupt();

        cluster.recover();

        assertThat(Thread.interrupted()).isTrue();
        Calls.get(cluster.channel(1), "any");
    }

    @Test
    @Tag("full")
    void cut_twiceAndThenRestarted_addsUpAndLasts() {
        Calls.put(cluster.channel(0), "twice", "kept");
        cluster.cut(0);
        cluster.cut(1);
        cluster.kill(0);
        cluster.restart(0);
        cluster.restart(1);

        assertThat(cluster.leader()).isEmpty();
        assertThatThrownBy(() -> Calls.get(cluster.channel(0), "twice")).hasMessageContaining("etcdserver: no leader");

        cluster.isolate(2); // replaces both cuts
        cluster.awaitReady(TIMEOUT);
        assertThat(Calls.get(cluster.channel(0), "twice")).isEqualTo("kept");
    }

    @Test
    @Tag("full")
    void cut_withDelay_aLinearizableReadTakesARoundTrip() {
        Duration delay = Duration.ofMillis(100);
        int slow = anotherThan(cluster.awaitLeader());
        cluster.cut(delay, slow);
        Calls.put(cluster.channel(slow), "slow", "1");

        long begun = System.nanoTime();
        assertThat(Calls.get(cluster.channel(slow), "slow")).isEqualTo("1");
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThanOrEqualTo(delay.multipliedBy(2));
    }

    @Test
    void partition_minorityAndMajority_onlyTheMajorityWrites() {
        cluster.partition(Set.of(0), Set.of(1, 2));
        cluster.awaitLeader();
        cluster.awaitReady(TIMEOUT);
        put(1, "part", "majority");
        assertThatThrownBy(() -> Calls.put(cluster.channel(0), "part", "minority"))
                .isInstanceOf(StatusRuntimeException.class);
        cluster.heal();
        cluster.awaitReady(TIMEOUT);
        assertThat(get(0, "part")).isEqualTo("majority");
    }

    @Test
    @Tag("full")
    void pause_leader_anotherLeadsAndTheOldOneFollowsWithoutLoss() {
        int old = cluster.awaitLeader();
        put(old, "pause", "1");
        cluster.pause(old);
        CompletableFuture<String> asleep =
                CompletableFuture.supplyAsync(() -> Calls.staleGet(cluster.channel(old), "pause"));
        int leader = awaitOtherLeader(old);
        cluster.awaitReady(TIMEOUT);
        put(leader, "pause", "2");
        assertThat(asleep).as("a read of the paused node").isNotDone();
        cluster.resume(old);
        await().atMost(TIMEOUT).until(asleep::isDone);
        cluster.awaitReady(TIMEOUT);
        assertThat(get(old, "pause")).isEqualTo("2");
        await().atMost(TIMEOUT).until(() -> cluster.leader().isPresent());
    }

    @Test
    void kill_leaderDuringPuts_losesNoAcknowledgedWrite() throws Exception {
        int old = cluster.awaitLeader();
        int other = anotherThan(old);
        Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
        AtomicBoolean writing = new AtomicBoolean(true);
        CompletableFuture<Void> puts = CompletableFuture.runAsync(() -> {
            for (int i = 0; writing.get(); i++) {
                String key = "kill/" + i;
                try {
                    Calls.put(cluster.channel(other), key, "x");
                    acknowledged.add(key);
                } catch (StatusRuntimeException e) {
                    // Not acknowledged: it may be there or not.
                }
            }
        });
        try {
            await().atMost(TIMEOUT).until(() -> acknowledged.size() > 50);
            cluster.kill(old);
            int atTheKill = acknowledged.size();
            assertThatThrownBy(() -> Calls.get(cluster.channel(old), "kill/0"))
                    .extracting(e -> Status.fromThrowable(e).getCode())
                    .isEqualTo(Status.Code.UNAVAILABLE);
            await().atMost(TIMEOUT).until(() -> acknowledged.size() > atTheKill + 10);
        } finally {
            writing.set(false);
        }
        puts.get(120, TimeUnit.SECONDS);
        cluster.restart(old);
        cluster.awaitReady(TIMEOUT);
        for (String key : acknowledged) {
            assertThat(get(old, key)).isEqualTo("x");
        }
    }

    @Test
    void stop_andRestart_keepsPortsAndData() {
        put(1, "stop", "1");
        List<String> before = cluster.endpoints();
        cluster.stop(1);
        put(anotherThan(1), "stop", "2");
        cluster.restart(1);
        cluster.awaitReady(TIMEOUT);
        assertThat(cluster.endpoints()).isEqualTo(before);
        assertThat(get(1, "stop")).isEqualTo("2");
    }

    @Test
    @Tag("full")
    void cutAndHeal_returnWhenTheNodesHaveReacted() {
        int old = cluster.indexOf("leader");
        put(anotherThan(old), "price", "old");

        cluster.cut(old);
        assertThat(cluster.node(old).leaderId()).isZero();
        assertThat(Calls.staleGet(cluster.channel(old), "price")).isEqualTo("old");
        put(anotherThan(old), "price", "new");

        cluster.heal();
        assertThat(Calls.staleGet(cluster.channel(old), "price")).isEqualTo("new");
    }

    @Test
    @Tag("full")
    void cut_ofANodeThatLags_letsItCatchUpFirst() {
        int leader = cluster.awaitLeader();
        int far = anotherThan(leader);
        cluster.cut(Duration.ofMillis(60), far);
        put(leader, "lagging", "1");

        cluster.cut(far);

        assertThat(Calls.staleGet(cluster.channel(far), "lagging")).isEqualTo("1");
    }

    /** A wait for such a node would last 30 s. */
    @Test
    @Tag("full")
    @Timeout(29)
    void cutAndHeal_nodesArePausedOrHaveEnded_doNotWaitForThem() {
        int follower = anotherThan(cluster.awaitLeader());
        cluster.pause(follower);
        cluster.cut(follower);
        cluster.node(anotherThan(follower)).faults().crash();
        try {
            cluster.heal();
        } finally {
            cluster.kill(anotherThan(follower));
        }

        assertThatThrownBy(() -> cluster.awaitReady(TIMEOUT))
                .hasMessageContainingAll("(index " + follower + ") is paused", "is stopped", "recover()");
    }

    @Test
    @Tag("full")
    void awaitLeader_theTestHasCutAllLinks_namesTheCuts() {
        cluster.partition(Set.of(0), Set.of(1), Set.of(2));

        assertThatThrownBy(() -> cluster.awaitLeader(Duration.ZERO))
                .hasMessageContainingAll("node3 (index 2) is cut off from node1 and node2", "heal()");
    }

    @Test
    @Tag("full")
    void indexOf_theNamesOfKv_countFromOne() {
        assertThat(Stream.of("node1", "n2", "3").map(cluster::indexOf)).containsExactly(0, 1, 2);
        assertThatThrownBy(() -> cluster.indexOf("0")).hasMessageContaining("node1 to node3");
    }
}
