package io.lockstep.client;

import static io.lockstep.client.ConnectionState.CONNECTED;
import static io.lockstep.client.ConnectionState.DISCONNECTED;
import static io.lockstep.client.ConnectionState.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Where a client connects, how often, and what it reports of that. */
@Timeout(180)
@Tag("full")
final class ConnectionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Deque<ConnectionState> states = new ConcurrentLinkedDeque<>();

    private void awaitState(ConnectionState state) {
        await().atMost(TIMEOUT).until(() -> states.peekLast() == state);
    }

    @Test
    void listener_applicationMakesNoCalls_isNotifiedOfEachState() {
        FakeMember member = new FakeMember();
        try (member;
                KvClient client =
                        KvClient.builder().endpoints(member.endpoint()).build()) {
            client.onConnectionChange(states::add);
            awaitState(CONNECTED);

            member.loseLeader();
            awaitState(NO_LEADER);
            member.findLeader();
            awaitState(CONNECTED);
            member.close();
            awaitState(DISCONNECTED);

            assertThat(client.connectionState()).isEqualTo(DISCONNECTED);
            CompletableFuture<ConnectionState> late = new CompletableFuture<>();
            client.onConnectionChange(late::complete);
            assertThat(late.join()).isEqualTo(DISCONNECTED);
        }
    }

    @Test
    void listener_eitherMemberDies_probesTheOther() {
        for (int dying = 0; dying < 2; dying++) {
            try (FakeMember first = new FakeMember();
                    FakeMember second = new FakeMember();
                    KvClient client = KvClient.builder()
                            .endpoints(first.endpoint(), second.endpoint())
                            .build()) {
                client.onConnectionChange(states::add);
                awaitState(CONNECTED);
                FakeMember survivor = dying == 0 ? second : first;

                (dying == 0 ? first : second).close();

                int before = survivor.probes.get();
                await().atMost(TIMEOUT).until(() -> survivor.probes.get() > before + 1);
                awaitState(CONNECTED);
            }
            states.clear();
        }
    }

    @Test
    void connectionState_nobodyListens_asksTheClusterOnlyThen() {
        try (FakeMember member = new FakeMember()) {
            KvClient client = KvClient.builder()
                    .endpoints(member.endpoint())
                    .timeout(TIMEOUT)
                    .build();
            try (client) {
                client.keys().put("k", "v");
                assertThat(member.probes).hasValue(0);

                await().atMost(TIMEOUT).until(() -> client.connectionState() == CONNECTED);
                member.loseLeader();
                await().atMost(TIMEOUT).until(() -> client.connectionState() == NO_LEADER);
            }
            assertThat(client.connectionState()).isEqualTo(DISCONNECTED);
        }
    }

    /** With grpc's growing pauses, the tenth connection would come after two minutes. */
    @Test
    @Timeout(80)
    void connections_duringAnOutage_areAttemptedSteadilyAndWithoutAStorm() throws IOException {
        long start = System.nanoTime();
        try (ServerSocket broken = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                KvClient client = KvClient.builder()
                        .endpoints("127.0.0.1:" + broken.getLocalPort())
                        .build()) {
            for (int watch = 0; watch < 20; watch++) {
                client.keys().async().watch(WatchOptions.key("k").from(1), event -> {}, failure -> {});
            }
            broken.setSoTimeout(30_000);
            for (int connection = 0; connection < 10; connection++) {
                broken.accept().close();
            }
        }
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(3));
    }

    @Test
    void endpoints_asPeopleTypeThem_areSplit() {
        assertThat(endpoints(KvClient.builder().endpoints(" a:1, b:2 ,", "c:3,,a:1")))
                .containsExactly("a:1", "b:2", "c:3");
        assertThat(endpoints(KvClient.builder().endpoints(List.of("a:1,b:2", "unix:///c"))))
                .containsExactly("a:1", "b:2", "unix:///c");
        assertThat(endpoints(KvClient.builder()
                        .endpoints(List.of(URI.create("https://a:1"), Endpoint.parse("https://b:2")))))
                .containsExactly("https://a:1", "https://b:2");
    }

    @Test
    void endpoints_withAMistake_nameItButNoPassword() {
        assertThatThrownBy(() -> KvClient.builder().endpoints("a:1, b:x"))
                .hasMessageStartingWith("endpoint \"b:x\": the port");
        assertThatThrownBy(() -> KvClient.builder().endpoints("http://root:sec,ret@a:1"))
                .hasMessageStartingWith("endpoint \"***@a:1\"");
        assertThatThrownBy(() -> KvClient.builder().endpoints(" , ").build())
                .hasMessageContaining("at least one endpoint");
        assertThatThrownBy(() -> KvClient.builder().endpoints(List.of()).build())
                .hasMessageContaining("at least one endpoint");
    }

    private static List<String> endpoints(KvClientBuilder builder) {
        try (KvClient client = builder.build()) {
            return client.endpoints().stream().map(Endpoint::url).toList();
        }
    }
}
