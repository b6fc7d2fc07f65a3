package io.lockstep.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.bench.ceiling.NullServer;
import io.lockstep.harness.cluster.ProbeLoad;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
@Tag("full")
class ProbeLoadTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static GrpcConnections to(NullServer server) {
        return new GrpcConnections(new LoadSpec.Target(List.of(server.endpoint()), 1));
    }

    /** Connects first: on a busy machine, the first puts could otherwise time out before there is a connection. */
    private static GrpcConnections connected(NullServer server) {
        GrpcConnections connections = to(server);
        await().atMost(Duration.ofSeconds(40)).until(connections::isServed);
        return connections;
    }

    private static ProbeLoad start(GrpcConnections connections, ProbeLoad.Calls calls) {
        return ProbeLoad.start(connections.channels(), new ProbeLoad.Spec(calls, 50, TIMEOUT));
    }

    @ParameterizedTest
    @EnumSource(names = {"ONE_KEY", "NEW_KEYS"})
    void stopAndVerify_ofAServerThatKeepsAll_findsNothingWrong(ProbeLoad.Calls calls) throws Exception {
        try (NullServer server = new NullServer(0);
                GrpcConnections connections = connected(server);
                ProbeLoad load = start(connections, calls)) {
            assertThat(load.awaitWriteSince(System.nanoTime(), TIMEOUT).orElseThrow())
                    .isPositive();

            ProbeLoad.Result result = load.stopAndVerify();

            assertThat(result.calls()).isPositive();
            assertThat(result.failed()).isZero();
            assertThat(result.wrong()).isZero();
        }
    }

    /** The null server keeps its keys in memory, so a new one on the same port has lost the acknowledged puts. */
    @ParameterizedTest
    @EnumSource(names = {"ONE_KEY", "NEW_KEYS"})
    void stopAndVerify_ofAServerThatForgets_findsTheOutageAndTheLoss(ProbeLoad.Calls calls) throws Exception {
        NullServer first = new NullServer(0);
        String endpoint = first.endpoint();
        int port = Integer.parseInt(endpoint.split(":", -1)[1]);
        try (GrpcConnections connections = connected(first);
                ProbeLoad load = start(connections, calls)) {
            assertThat(load.awaitWriteSince(System.nanoTime(), TIMEOUT)).isPresent();
            first.close();
            assertThat(load.awaitWriteSince(System.nanoTime(), Duration.ofSeconds(1)))
                    .isEmpty();
            try (NullServer second = new NullServer(port)) {
                assertThat(load.awaitWriteSince(System.nanoTime(), TIMEOUT)).isPresent();
                assertThat(load.outageNanos(System.nanoTime())).isGreaterThan(900_000_000L);

                ProbeLoad.Result result = load.stopAndVerify();

                assertThat(second.endpoint()).isEqualTo(endpoint);
                assertThat(result.wrong()).isPositive().isLessThan(result.calls() - result.failed());
                assertThat(result.failed()).isPositive();
                assertThat(result.firstError()).isNotEmpty();
                assertThat(result.longestPause()).isGreaterThan(Duration.ofMillis(900));
                assertThat(result.lastFailure()).isBetween(Duration.ofMillis(900), result.elapsed());
            }
        }
    }
}
