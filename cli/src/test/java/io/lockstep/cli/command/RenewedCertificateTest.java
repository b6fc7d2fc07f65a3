package io.lockstep.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.client.ClientException;
import io.lockstep.client.ClientTls;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.RetryPolicy;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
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
        return KvClient.builder()
                .endpoints("https://" + endpoint)
                .tls(tls)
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
