package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls that need a leader, where members know none. */
@Timeout(60)
final class NoLeaderTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private static KvClientBuilder client(String... endpoints) {
        return KvClient.builder().endpoints(endpoints).timeout(Duration.ofSeconds(30));
    }

    @Test
    void call_oneMemberIsCutOff_isAnsweredByTheNext() {
        try (FakeMember cutOff = new FakeMember();
                FakeMember two = new FakeMember();
                KvClient client = client(cutOff.endpoint(), two.endpoint()).build()) {
            cutOff.loseLeader();

            client.keys().put("k", "v");
            client.keys().read("k");

            assertThat(two.applied).hasValue(1);
            assertThat(two.reads).hasValue(1);
            assertThat(cutOff.insisted).as("the put, which told the client").containsExactly(true);
        }
    }

    @Test
    void write_noMemberKnowsALeader_waitsAtOneOfThem() {
        try (FakeMember one = new FakeMember();
                FakeMember two = new FakeMember();
                KvClient client = client(one.endpoint(), two.endpoint()).build()) {
            one.loseLeader();
            two.loseLeader();
            CompletableFuture<?> put = client.keys().async().put(KEY, KEY, PutOptions.DEFAULT);
            await().until(() -> one.held() == 1);

            one.findLeader();

            put.join();
            assertThat(one.insisted).containsExactly(true, false);
            assertThat(two.insisted).containsExactly(true);
        }
    }

    /** The dead leader would never say that there is none. */
    @Test
    void write_leaderIsDeadAndTheOthersKnowNone_waitsAtOneOfThem() throws IOException {
        String dead = "127.0.0.1:" + TestPortAllocator.take();
        try (FakeMember two = new FakeMember();
                FakeMember three = new FakeMember();
                KvClient client = client(dead, two.endpoint(), three.endpoint()).build()) {
            two.loseLeader();
            three.loseLeader();
            CompletableFuture<?> put = client.keys().async().put(KEY, KEY, PutOptions.DEFAULT);
            await().until(() -> two.held() == 1);

            two.findLeader();

            put.join();
            assertThat(two.insisted).containsExactly(true, false);
            assertThat(three.insisted).containsExactly(true);
        }
    }

    @Test
    void call_thatCannotGoElsewhere_doesNotInsistOnALeader() {
        try (FakeMember one = new FakeMember();
                FakeMember two = new FakeMember();
                KvClient single = client(one.endpoint()).build();
                KvClient once = client(one.endpoint(), two.endpoint())
                        .retries(RetryPolicy.NONE)
                        .build()) {
            single.keys().put("k", "v");
            once.keys().put("k", "v");

            assertThat(one.insisted).containsExactly(false, false);
        }
    }

    @Test
    void read_thatAMemberAnswersItself_doesNotInsistOnALeader() {
        try (FakeMember one = new FakeMember();
                FakeMember two = new FakeMember();
                KvClient client = client(one.endpoint(), two.endpoint()).build()) {
            client.keys().read(KEY, GetOptions.DEFAULT.consistency(Consistency.stale()));

            assertThat(one.insisted).containsExactly(false);
        }
    }
}
