package io.lockstep.bench.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.bench.ceiling.NullServer;
import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("full")
class SteadyWriterTest {
    private static GrpcConnections to(NullServer server) {
        return new GrpcConnections(new LoadSpec.Target(List.of(server.endpoint()), 1));
    }

    /** Connects first: on a busy machine, the first puts could otherwise time out before there is a connection. */
    private static GrpcConnections connected(NullServer server) {
        GrpcConnections connections = to(server);
        await().atMost(Duration.ofSeconds(40)).until(connections::isServed);
        return connections;
    }

    @Test
    void stop_ofAServerThatKeepsAll_findsNothingLost() throws Exception {
        try (NullServer server = new NullServer(0);
                GrpcConnections connections = connected(server);
                SteadyWriter writer = new SteadyWriter(connections, 1)) {
            assertThat(writer.awaitWriteSince(System.nanoTime(), 10)).isPositive();

            SteadyWriter.Outcome outcome = writer.stop();

            assertThat(outcome.acknowledged()).isPositive();
            assertThat(outcome.unknown()).isZero();
            assertThat(outcome.lost()).isZero();
        }
    }

    /** The null server keeps its keys in memory, so a new one on the same port has lost the acknowledged puts. */
    @Test
    void stop_ofAServerThatForgets_countsWhatIsLost() throws Exception {
        NullServer first = new NullServer(0);
        String endpoint = first.endpoint();
        int port = Integer.parseInt(endpoint.split(":", -1)[1]);
        try (GrpcConnections connections = to(first);
                SteadyWriter writer = new SteadyWriter(connections, 1)) {
            writer.awaitWriteSince(System.nanoTime(), 10);
            first.close();
            assertThatThrownBy(() -> writer.awaitWriteSince(System.nanoTime(), 1))
                    .isInstanceOf(LoadFailedException.class)
                    .hasMessage("no write has succeeded for 1 s");
            try (NullServer second = new NullServer(port)) {
                writer.awaitWriteSince(System.nanoTime(), 10);
                assertThat(writer.outageNanos(System.nanoTime())).isGreaterThan(900_000_000L);

                SteadyWriter.Outcome outcome = writer.stop();

                assertThat(second.endpoint()).isEqualTo(endpoint);
                assertThat(outcome.lost()).isPositive().isLessThan(outcome.acknowledged());
                assertThat(outcome.unknown()).isPositive();
            }
        }
    }
}
