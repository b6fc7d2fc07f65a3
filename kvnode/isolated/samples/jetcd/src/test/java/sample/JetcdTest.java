package sample;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.lockstep.isolated.ClusterTls;
import io.lockstep.isolated.IsolatedCluster;
import io.lockstep.isolated.Lockstep;
import io.netty.handler.ssl.OpenSsl;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JetcdTest {
    private static final ByteSequence KEY = ByteSequence.from("greeting", UTF_8);

    @Test
    @Lockstep(tls = true, flags = "--client-cert-auth")
    void leaderKilled_clientWithNativeCodeContinues(IsolatedCluster cluster) throws Exception {
        OpenSsl.ensureAvailability();
        ClusterTls tls = cluster.tls();
        ClientBuilder builder = Client.builder()
                .endpoints(cluster.endpoints().toArray(String[]::new))
                .authority("localhost")
                .sslContext(ssl -> ssl.trustManager(tls.caFile().toFile())
                        .keyManager(
                                tls.clientCertificateFile().toFile(),
                                tls.clientKeyFile().toFile()));
        try (Client client = builder.build()) {
            client.getKVClient().put(KEY, KEY).get(30, SECONDS);

            cluster.kill(cluster.awaitLeader());
            cluster.awaitReady(Duration.ofSeconds(30));

            assertEquals(
                    KEY,
                    client.getKVClient()
                            .get(KEY)
                            .get(30, SECONDS)
                            .getKvs()
                            .get(0)
                            .getValue());
            assertTrue(clientRunsOnEpoll(), "jetcd must use the native transport");
        }
    }

    private static boolean clientRunsOnEpoll() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> thread.getKey().getName().startsWith("vert.x-eventloop"))
                .flatMap(thread -> Stream.of(thread.getValue()))
                .anyMatch(frame -> frame.getClassName().equals("io.netty.channel.epoll.EpollEventLoop"));
    }
}
