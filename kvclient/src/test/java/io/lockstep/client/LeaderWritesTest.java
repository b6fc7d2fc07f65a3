package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.node.embedded.ClientLink;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which endpoint gets the writes of a client that lists a follower first. */
@Tag("full")
@Timeout(300)
final class LeaderWritesTest extends OnThreeNodes {
    private static final Duration WAIT = Duration.ofSeconds(60);

    private final BlockingQueue<CallReport> reports = new LinkedBlockingQueue<>();
    private final int leader;
    private final int follower;
    private final int other;

    LeaderWritesTest(EmbeddedCluster cluster) {
        super(cluster);
        leader = cluster.awaitLeader();
        follower = (leader + 1) % 3;
        other = (leader + 2) % 3;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void writes_ofABusyClient_goToTheLeader_whileReadsStay(boolean numbered) throws InterruptedException {
        try (KvClient writer =
                followerFirst(cluster.endpoints()).numberedWrites(numbered).build()) {
            putUntilAt(writer, cluster.endpoint(leader));

            assertThat(writer.keys().get("key")).isPresent();
            assertThat(cluster.endpoint(follower)).endsWith(reports.take().endpoint());
        }
    }

    @Test
    void writes_afterAChangeOfTheLeader_goToTheNewOne() throws InterruptedException {
        try (KvClient writer = followerFirst(cluster.endpoints()).build()) {
            putUntilAt(writer, cluster.endpoint(leader));
            long target = client.maintenance()
                    .status(Endpoint.parse(cluster.endpoint(other)))
                    .join()
                    .getHeader()
                    .getMemberId();

            client.maintenance()
                    .moveLeader(Endpoint.parse(cluster.endpoint(leader)), target)
                    .join();

            putUntilAt(writer, cluster.endpoint(other));
        }
    }

    @Test
    void writes_whenOnlyTheClientLosesTheLeader_fallBackAfterOneAttempt() throws InterruptedException {
        ClientLink link = cluster.link("to the leader");
        String relay = link.endpoints().get(leader);
        try (KvClient writer = builder()
                .endpoints(cluster.endpoint(follower), relay)
                .keepAlive(WAIT)
                .build()) {
            putUntilAt(writer, relay);

            link.cut();

            assertThat(cluster.endpoint(follower)).endsWith(put(writer).endpoint());
            assertThat(put(writer).attempts()).as("attempts of the next write").isOne();
        }
    }

    @Test
    void write_afterAPause_goesToTheFirstEndpoint() throws InterruptedException {
        try (KvClient writer = followerFirst(cluster.endpoints()).build()) {
            putUntilAt(writer, cluster.endpoint(leader));

            Thread.sleep(Duration.ofMillis(1100));

            assertThat(cluster.endpoint(follower)).endsWith(put(writer).endpoint());
        }
    }

    @Test
    void writes_whoseLeaderIsNotListed_stayAndAskForItLessAndLessOften() throws InterruptedException {
        AtomicInteger statusCalls = new AtomicInteger();
        ClientInterceptor counter = new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                if (method.equals(MaintenanceGrpc.getStatusMethod())) {
                    statusCalls.incrementAndGet();
                }
                return next.newCall(method, options);
            }
        };
        try (EmbeddedCluster stranger = EmbeddedCluster.start(1);
                KvClient writer = builder()
                        .endpoints(cluster.endpoint(follower), cluster.endpoint(other), stranger.endpoint(0))
                        .interceptors(counter)
                        .build()) {
            for (int i = 0; i < 200; i++) {
                assertThat(cluster.endpoint(follower)).endsWith(put(writer).endpoint());
            }

            assertThat(statusCalls).as("two searches at three endpoints").hasValue(6);
        }
    }

    private void putUntilAt(KvClient writer, String endpoint) {
        await().atMost(WAIT)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> endpoint.endsWith(put(writer).endpoint()));
    }

    private CallReport put(KvClient writer) throws InterruptedException {
        writer.keys().put("key", "value");
        return reports.take();
    }

    private KvClientBuilder followerFirst(List<String> endpoints) {
        return builder().endpoints(endpoints.get(follower), endpoints.get(other), endpoints.get(leader));
    }

    /** Without keep-alive, a stall of the machine does not make the client leave its first endpoint. */
    private KvClientBuilder builder() {
        return KvClient.builder().timeout(WAIT).keepAlive(Duration.ZERO).listener(reports::add);
    }
}
