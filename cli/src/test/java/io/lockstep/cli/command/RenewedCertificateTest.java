package io.lockstep.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.client.ClientException;
import io.lockstep.client.ClientTls;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.RetryPolicy;
import io.lockstep.client.Watch;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client of a command that runs for long, and the console's reader of metrics, use renewed files without a restart. */
@Tag("full")
class RenewedCertificateTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private TestCa ca;
    private Path certificate;
    private Path key;
    private ClientTls tls;
    private KvNode node;
    private Endpoint endpoint;

    @BeforeEach
    void startANodeThatRefusesTheClientsCertificate() throws Exception {
        ca = new TestCa("cluster");
        Optional<Path> caFile = Optional.of(ca.writeTo(directory.resolve("ca.crt")));
        Path nodeCertificate = directory.resolve("node.crt");
        Path nodeKey = directory.resolve("node.key");
        ca.issue("node").writeTo(nodeCertificate, nodeKey);
        node = KvNode.start(NodeConfig.embedded(directory.resolve("data"))
                .clientUrls("https://127.0.0.1:0")
                .clientTls(new TlsFiles(nodeCertificate, nodeKey, caFile))
                .build());
        endpoint = new Endpoint("127.0.0.1", node.clientAddresses().get(0).getPort(), true);
        certificate = directory.resolve("app.crt");
        key = directory.resolve("app.key");
        new TestCa("former").issue("app").writeTo(certificate, key);
        tls = new ClientTls(caFile, Optional.of(certificate), Optional.of(key));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private KvClient client() {
        return client(tls);
    }

    private KvClient client(ClientTls files) {
        return KvClient.builder()
                .endpoints("https://" + endpoint)
                .tls(files)
                .timeout(TIMEOUT)
                .retries(RetryPolicy.DEFAULT.withMaxUnreached(2))
                .build();
    }

    @Test
    void client_afterItsCertificateWasRenewed_connects() throws Exception {
        try (KvClient client = client()) {
            assertThatThrownBy(() -> client.keys().get("k")).isInstanceOf(ClientException.class);

            ca.issue("app").writeTo(certificate, key);

            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(ClientException.class)
                    .until(() -> client.keys().get("k").isEmpty());
        }
    }

    @Test
    void client_whoseOldCertificateLosesItsCaAfterTheRenewal_reconnects_andLosesNoWriteAndNoEvent() throws Exception {
        TestCa former = new TestCa("former");
        former.issue("app").writeTo(certificate, key);
        Path trusted = directory.resolve("ca.crt");
        TestCa.write(trusted, TestCa.pem(ca.certificate()) + TestCa.pem(former.certificate()));
        List<String> written = new ArrayList<>();
        List<String> seen = new CopyOnWriteArrayList<>();
        Path oldCertificate = Files.copy(certificate, directory.resolve("old.crt"));
        Path oldKey = Files.copy(key, directory.resolve("old.key"));
        try (KvClient client = client();
                KvClient notRenewed =
                        client(new ClientTls(Optional.of(trusted), Optional.of(oldCertificate), Optional.of(oldKey)))) {
            await().atMost(TIMEOUT).until(() -> isServed(client) && isServed(notRenewed));
            Watch watch = client.keys().watch("k", event -> seen.add(event.value()));
            try (watch) {
                ca.issue("app").writeTo(certificate, key);
                ca.writeTo(trusted);
                CompletableFuture<Void> closed = CompletableFuture.runAsync(
                        () -> await().atMost(TIMEOUT).until(() -> !isServed(notRenewed)),
                        task -> new Thread(task).start());

                await().atMost(TIMEOUT)
                        .pollInterval(Duration.ofMillis(5))
                        .during(Duration.ofSeconds(1))
                        .until(() -> {
                            String value = String.valueOf(written.size());
                            client.keys().put("k", value);
                            written.add(value);
                            return closed.isDone();
                        });

                closed.join();
                await().atMost(TIMEOUT).untilAsserted(() -> assertThat(seen).isEqualTo(written));
            }
        }
    }

    private static boolean isServed(KvClient client) {
        try {
            return client.keys().get("absent").isEmpty();
        } catch (ClientException refused) {
            return false;
        }
    }

    @Test
    void client_whileItsFilesAreBeingReplaced_keepsItsCertificate() throws Exception {
        ca.issue("app").writeTo(certificate, key);
        try (KvClient client = client()) {
            ca.issue("app").writeTo(certificate, directory.resolve("next.key"));

            assertThat(client.keys().get("k")).isEmpty();
        }
    }

    @Test
    void pageReader_afterItsCertificateWasRenewed_connects() throws Exception {
        MemberPageReader pages = new MemberPageReader(Optional.of(tls));
        Files.delete(key);
        assertThat(pages.read(endpoint, "/version", 200)).isEmpty();

        ca.issue("app").writeTo(certificate, key);

        await().atMost(TIMEOUT)
                .until(() -> pages.read(endpoint, "/version", 200).isPresent());
    }
}
