package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The usual mistakes of a new client, at a node with TLS and authentication. */
@Tag("full")
final class ConnectionAdviceTest {
    @TempDir
    static Path folder;

    private static KvNode node;

    @BeforeAll
    static void start() throws Exception {
        TestCa ca = new TestCa("right");
        ca.writeTo(folder.resolve("right.pem"));
        new TestCa("wrong").writeTo(folder.resolve("wrong.pem"));
        new TestCa("right").writeTo(folder.resolve("same-name.pem"));
        ca.issue("node").writeTo(folder.resolve("node.pem"), folder.resolve("node.key"));
        node = KvNode.start(NodeConfig.embedded(folder.resolve("data"))
                .clientUrls("https://127.0.0.1:0")
                .clientTls(new TlsFiles(folder.resolve("node.pem"), folder.resolve("node.key"), Optional.empty()))
                .build());
        try (KvClient root = trusting("right.pem").retries(RetryPolicy.DEFAULT).build()) {
            root.auth().userAdd("root", "secret").join();
            root.auth().userGrantRole("root", "root").join();
            root.auth().enable().join();
        }
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static KvClientBuilder builder(String scheme) {
        return KvClient.builder()
                .endpoints(
                        scheme + "://127.0.0.1:" + node.clientAddresses().get(0).getPort())
                .timeout(Duration.ofSeconds(60))
                .retries(RetryPolicy.NONE);
    }

    private static KvClientBuilder trusting(String ca) {
        return builder("https").tls(new ClientTls(Optional.of(folder.resolve(ca)), Optional.empty(), Optional.empty()));
    }

    private static ClientException failureOf(KvClientBuilder builder) {
        try (KvClient client = builder.build()) {
            return catchThrowableOfType(
                    DefiniteFailure.class, () -> client.keys().put("k", "v"));
        }
    }

    @Test
    void forgottenPassword_keepsTheServersText_andGetsAdvice() {
        ClientException failure = failureOf(trusting("right.pem"));

        assertThat(failure).hasMessage("etcdserver: user name is empty");
        assertThat(failure.toString()).contains("authentication is on", "KvClientBuilder.credentials");
    }

    @ParameterizedTest
    @ValueSource(strings = {"wrong.pem", "same-name.pem"})
    void wrongCa_withOrWithoutAPassword_isNamed(String ca) {
        for (KvClientBuilder builder : List.of(trusting(ca), trusting(ca).credentials("root", "secret"))) {
            ClientException failure = failureOf(builder);

            assertThat(failure)
                    .hasMessageStartingWith("cannot connect to 127.0.0.1:")
                    .hasMessageEndingWith("is not from an authority that this client trusts");
            assertThat(failure.toString()).endsWith("KvClientBuilder.tls");
            assertThat(failure.code()).isEqualTo(Status.Code.UNAVAILABLE);
        }
    }

    @Test
    void wrongCa_nextToAMemberThatIsDown_isNamed() {
        String down = "https://127.0.0.1:" + TestPortAllocator.take();
        String up = "https://127.0.0.1:" + node.clientAddresses().get(0).getPort();

        for (String[] endpoints : new String[][] {{down, up}, {up, down}}) {
            assertThat(failureOf(trusting("wrong.pem").endpoints(endpoints).retries(RetryPolicy.DEFAULT)))
                    .hasMessageEndingWith("is not from an authority that this client trusts");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void wrongCa_ofALatchOrAReplicaThatKeepsTrying_isLogged(boolean latch) {
        Logger logger = Logger.getLogger("io.lockstep.client");
        List<String> logged = new CopyOnWriteArrayList<>();
        logger.setLevel(Level.ALL);
        logger.setFilter(line -> logged.add(line.getMessage()));
        try (KvClient client = trusting("wrong.pem").build()) {
            if (latch) {
                client.keys().latch("l").start();
            } else {
                client.keys().replicaInBackground("r/");
            }

            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(logged).anyMatch(line -> line.endsWith("KvClientBuilder.tls")));
        } finally {
            logger.setLevel(null);
            logger.setFilter(null);
        }
    }

    @Test
    void plainClient_withOrWithoutAPassword_isToldOfTls() {
        for (KvClientBuilder builder : List.of(builder("http"), builder("http").credentials("root", "secret"))) {
            ClientException failure = failureOf(builder);

            assertThat(failure).hasMessageEndingWith("this port may need TLS");
            assertThat(failure.toString()).contains("try https://");
            assertThat(failure.code()).isEqualTo(Status.Code.UNAVAILABLE);
        }
    }
}
