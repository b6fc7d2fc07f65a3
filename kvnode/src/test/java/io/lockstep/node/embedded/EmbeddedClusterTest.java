package io.lockstep.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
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
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults on three real nodes. */
@Tag("cluster")
class EmbeddedClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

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
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> cluster.leader().isPresent() && cluster.leader().getAsInt() != old);
        return cluster.leader().getAsInt();
    }

    @Test
    void start_threeNodes_answersOnEach() {
        Calls.put(cluster.channel(0), "all", "1");
        for (int node = 0; node < 3; node++) {
            assertThat(Calls.get(cluster.channel(node), "all")).isEqualTo("1");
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

    /** Small commands with large answers: one client could fill the member's memory with answers that wait for a paused member. */
    @Test
    void putAcknowledgedByAll_moreAnswersThanMayWait_areSentAtOnceAndOthersGoOn() throws Exception {
        int leader = cluster.awaitLeader();
        int paused = anotherThan(leader);
        Calls.put(cluster.channel(leader), "large", "x".repeat(1 << 20));
        double before = metric(leader, "lockstep_writes_not_awaited_total");
        cluster.pause(paused);

        Metadata all = new Metadata();
        all.put(Metadata.Key.of("lockstep-ack", Metadata.ASCII_STRING_MARSHALLER), "all");
        TxnRequest smallWithLargeAnswer = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("small"))))
                .addSuccess(RequestOp.newBuilder().setRequestRange(Calls.range("large")))
                .build();
        List<ListenableFuture<TxnResponse>> greedy = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            greedy.add(KVGrpc.newFutureStub(cluster.channel(leader))
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(all))
                    .withDeadlineAfter(20, TimeUnit.SECONDS)
                    .txn(smallWithLargeAnswer));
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
        Calls.put(cluster.channel(0), "cut", "before");
        int old = cluster.awaitLeader();
        assertThat(Calls.get(cluster.channel(old), "cut")).isEqualTo("before");
        cluster.isolate(old);
        int leader = awaitOtherLeader(old);
        cluster.awaitReady(PATIENCE);
        Calls.put(cluster.channel(leader), "cut", "after");

        long begun = System.nanoTime();
        assertThatThrownBy(() -> Calls.get(cluster.channel(old), "cut"))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("etcdserver: no leader");
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(5));
        assertThat(Calls.staleGet(cluster.channel(old), "cut")).isEqualTo("before");

        cluster.heal();
        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(Calls.staleGet(cluster.channel(old), "cut")).isEqualTo("after"));
        assertThat(Calls.get(cluster.channel(old), "cut")).isEqualTo("after");
    }

    @Test
    void put_noLeaderForMoreThanAnElection_isWrittenOnceTheMajorityIsBack() throws Exception {
        int old = cluster.awaitLeader();
        cluster.isolate(old);
        await().atMost(PATIENCE).until(() -> cluster.node(old).leaderId() == 0);
        CompletableFuture<Long> put =
                CompletableFuture.supplyAsync(() -> Calls.put(cluster.channel(old), "patient", "1"));
        await().pollDelay(Duration.ofSeconds(1)).until(() -> !put.isDone());
        cluster.heal();
        put.get(60, TimeUnit.SECONDS);
        assertThat(Calls.get(cluster.channel(old), "patient")).isEqualTo("1");
    }

    @Test
    void recover_inAnInterruptedThread_restartsTheNodeAndKeepsTheInterrupt() {
        cluster.kill(1);
        Thread.currentThread().interrupt();

        cluster.recover();

        assertThat(Thread.interrupted()).isTrue();
        Calls.get(cluster.channel(1), "any");
    }

    @Test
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
        cluster.awaitReady(PATIENCE);
        assertThat(Calls.get(cluster.channel(0), "twice")).isEqualTo("kept");
    }

    @Test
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
        cluster.awaitReady(PATIENCE);
        Calls.put(cluster.channel(1), "part", "majority");
        assertThatThrownBy(() -> Calls.put(cluster.channel(0), "part", "minority"))
                .isInstanceOf(StatusRuntimeException.class);
        cluster.heal();
        cluster.awaitReady(PATIENCE);
        assertThat(Calls.get(cluster.channel(0), "part")).isEqualTo("majority");
    }

    @Test
    void pause_leader_anotherLeadsAndTheOldOneFollowsWithoutLoss() {
        int old = cluster.awaitLeader();
        Calls.put(cluster.channel(old), "pause", "1");
        cluster.pause(old);
        CompletableFuture<String> asleep =
                CompletableFuture.supplyAsync(() -> Calls.staleGet(cluster.channel(old), "pause"));
        int leader = awaitOtherLeader(old);
        cluster.awaitReady(PATIENCE);
        Calls.put(cluster.channel(leader), "pause", "2");
        assertThat(asleep).as("a read of the paused node").isNotDone();
        cluster.resume(old);
        await().atMost(PATIENCE).until(asleep::isDone);
        cluster.awaitReady(PATIENCE);
        assertThat(Calls.get(cluster.channel(old), "pause")).isEqualTo("2");
        assertThat(cluster.leader()).isNotEqualTo(OptionalInt.empty());
    }

    @Test
    void kill_leaderDuringPuts_losesNoAcknowledgedWrite() throws Exception {
        int old = cluster.awaitLeader();
        int other = anotherThan(old);
        List<String> acknowledged = new ArrayList<>();
        CompletableFuture<Void> puts = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 400; i++) {
                String key = "kill/" + i;
                try {
                    Calls.put(cluster.channel(other), key, "x");
                    acknowledged.add(key);
                } catch (StatusRuntimeException e) {
                    // Not acknowledged: it may be there or not.
                }
            }
        });
        await().atMost(PATIENCE).until(() -> acknowledged.size() > 50);
        cluster.kill(old);
        assertThatThrownBy(() -> Calls.get(cluster.channel(old), "kill/0"))
                .extracting(e -> Status.fromThrowable(e).getCode())
                .isEqualTo(Status.Code.UNAVAILABLE);
        puts.get(120, TimeUnit.SECONDS);
        cluster.restart(old);
        cluster.awaitReady(PATIENCE);
        assertThat(acknowledged).hasSizeGreaterThan(60);
        for (String key : acknowledged) {
            assertThat(Calls.get(cluster.channel(old), key)).isEqualTo("x");
        }
    }

    @Test
    void stop_andRestart_keepsPortsAndData() {
        Calls.put(cluster.channel(1), "stop", "1");
        List<String> before = cluster.endpoints();
        cluster.stop(1);
        Calls.put(cluster.channel(anotherThan(1)), "stop", "2");
        cluster.restart(1);
        cluster.awaitReady(PATIENCE);
        assertThat(cluster.endpoints()).isEqualTo(before);
        assertThat(Calls.get(cluster.channel(1), "stop")).isEqualTo("2");
    }
}
