package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A member that keeps its connections open, and answers nothing. */
@Tag("full")
@Timeout(180)
class FrozenMemberTest extends OnThreeNodes {
    private static final Duration WAIT = Duration.ofSeconds(30);

    FrozenMemberTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    @Test
    void watch_whoseMemberFreezes_continuesElsewhereWithoutWaitingForAPing() throws InterruptedException {
        int leader = cluster.awaitLeader();
        int frozen = (leader + 1) % 3;
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        try (KvClient watcher = builder()
                        .endpoints(cluster.endpoint(frozen), cluster.endpoint(leader))
                        .keepAlive(Duration.ofHours(1))
                        .build();
                KvClient writer = builder().endpoints(cluster.endpoint(leader)).build();
                Watch watch = watcher.keys().watch("k", event -> heard.add(event.value()))) {
            cluster.pause(frozen);
            writer.keys().put("k", "1");
            writer.keys().put("k", "2");

            assertThat(heard.take()).isEqualTo("1");
            assertThat(heard.take()).isEqualTo("2");
        }
    }

    @Test
    void electionObserver_atAFrozenMember_continuesElsewhere() throws InterruptedException {
        int leader = cluster.awaitLeader();
        int frozen = (leader + 1) % 3;
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        cluster.pause(frozen);
        try (KvClient observing = builder()
                        .endpoints(cluster.endpoint(frozen), cluster.endpoint(leader))
                        .keepAlive(Duration.ofHours(1))
                        .build();
                KvClient writer = builder().endpoints(cluster.endpoint(leader)).build();
                Observer observer = observing
                        .elections()
                        .observe(
                                ByteString.copyFromUtf8("vote"),
                                response ->
                                        heard.add(response.getKv().getValue().toStringUtf8()))) {
            writer.keys().put("vote/1", "Ada");

            assertThat(heard.take()).isEqualTo("Ada");
        }
    }

    @Test
    void staleRead_whoseMemberFreezes_isAnsweredElsewhere() {
        int frozen = follower();
        try (KvClient reader = startingAt(frozen).build()) {
            reader.keys().put("stale", "1");
            cluster.pause(frozen);

            assertThat(reader.keys().async().read("stale", Consistency.stale())).succeedsWithin(WAIT);
        }
    }

    @Test
    void firstRead_atAFrozenMember_isAnsweredElsewhere() {
        int frozen = follower();
        cluster.pause(frozen);
        try (KvClient reader = startingAt(frozen).build()) {
            assertThat(reader.keys().async().get("first")).succeedsWithin(WAIT);
        }
    }

    /** A log-in has five seconds, so the second attempt must not share the first one's. */
    @Test
    void logIn_atAFrozenMember_isRepeatedElsewhere() {
        int frozen = follower();
        cluster.pause(frozen);
        try (KvClient reader = startingAt(frozen)
                .credentials("root", "secret")
                .retries(new RetryPolicy(2, 2, Duration.ofMillis(25), WAIT))
                .build()) {
            assertThat(reader.keys().async().get("first")).succeedsWithin(WAIT);
        }
    }

    /** With {@code Ack.ALL}, an attempt has the whole timeout, so only the member's silence can end it. */
    @Test
    void numberedWrite_whoseMemberFreezes_happensOnceElsewhere() {
        int frozen = follower();
        try (KvClient writer = startingAt(frozen).build()) {
            AsyncKeyspace keys = writer.keys().async();
            PutOptions all = PutOptions.DEFAULT.ack(Ack.ALL);
            long before = keys.put("numbered", "1", all).join().revision().orElseThrow();
            cluster.pause(frozen);

            assertThat(keys.put("numbered", "2", all))
                    .failsWithin(WAIT)
                    .withThrowableThat()
                    .withCauseInstanceOf(UnconfirmedWrite.class);
            cluster.recover();
            assertThat(keys.put("numbered", "3").join().revision().orElseThrow())
                    .isEqualTo(before + 2);
        }
    }

    @Test
    void plainWrite_whoseMemberFreezes_staysWhileAReadMoves() {
        int frozen = follower();
        try (KvClient writer = startingAt(frozen).numberedWrites(false).build()) {
            AsyncKeyspace keys = writer.keys().async();
            keys.put("plain", "1").join();
            cluster.pause(frozen);
            var put = keys.put("plain", "2");

            assertThat(keys.get("plain")).succeedsWithin(WAIT);
            assertThat(put).as("the plain write").isNotDone();
            cluster.recover();
            put.handle((acked, failure) -> true).join(); // or it could happen during the next test
        }
    }

    private int follower() {
        return (cluster.awaitLeader() + 1) % 3;
    }

    /** No timeout and no ping helps this client within {@link #WAIT}. */
    private KvClientBuilder startingAt(int node) {
        return KvClient.builder()
                .endpoints(cluster.endpoint(node), cluster.endpoint(cluster.awaitLeader()))
                .timeout(Duration.ofHours(1))
                .keepAlive(Duration.ofHours(1));
    }

    private static KvClientBuilder builder() {
        return KvClient.builder().timeout(Duration.ofSeconds(60));
    }
}
