package io.lockstep.isolated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
class IsolatedSettingsTest {
    @Test
    @Lockstep(nodes = 1, tls = true)
    void tls_clientThatTrustsTheCa_isServedAlsoThroughALink(IsolatedCluster cluster) throws Exception {
        SSLContext anonymous = trusting(cluster.tls().caFile());
        assertThat(cluster.endpoint(0)).startsWith("https://");
        assertThat(Gateway.at(cluster.endpoint(0), anonymous).put()).contains("revision");
        assertThat(Gateway.at(cluster.link("a").endpoints().get(0), anonymous).get())
                .contains("dg==");
        assertThatThrownBy(Gateway.at(cluster.endpoint(0))::get).isInstanceOf(SSLHandshakeException.class);
    }

    @Test
    @Lockstep(
            tls = true,
            flags = {"--client-cert-auth", "--peer-auto-tls"})
    void tls_withClientCertAuth_demandsTheCertificate(IsolatedCluster cluster) throws Exception {
        Gateway certified = Gateway.at(cluster.endpoint(0), cluster.tls().sslContext());
        assertThat(certified.put()).contains("revision");
        assertThat(certified.post("/v3/cluster/member/list", "{}")).doesNotContain("http://");
        assertThatThrownBy(
                        Gateway.at(cluster.endpoint(0), trusting(cluster.tls().caFile()))::get)
                .isInstanceOf(IOException.class);
    }

    @Test
    void flags_inAFileWithALastingDirectory_applyToTheRestartedCluster(@TempDir Path folder) throws IOException {
        IsolatedClusterBuilder builder = IsolatedCluster.builder(1).directory(folder.resolve("data"));
        try (IsolatedCluster first = builder.start()) {
            Gateway.at(first.endpoint(0)).put();
        }
        Path file = Files.writeString(folder.resolve("node.yaml"), "max-txn-ops: 1\n");
        try (IsolatedCluster second =
                builder.flags("--config-file", file.toString()).start()) {
            Gateway node = Gateway.at(second.endpoint(0));
            String read = "{\"request_range\":{\"key\":\"aw==\"}}";
            assertThat(node.post("/v3/kv/txn", "{\"success\":[" + read + "]}")).contains("dg==");
            assertThat(node.post("/v3/kv/txn", "{\"success\":[" + read + "," + read + "]}"))
                    .contains("too many operations");
            assertThatThrownBy(second::tls).hasMessageContaining("@Lockstep(tls = true)");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--max-txn-opps=1 | Unknown option: '--max-txn-opps=1'",
                "--max-txn-ops=many | --max-txn-ops: \"many\"",
                "--election-timeout=60 | --election-timeout: \"60\" is out of range",
                "--advertise-client-urls=http://127.0.0.1:1 | --advertise-client-urls can't be",
                "--client-cert-auth | --client-cert-auth needs TLS: add tls = true",
                "--listen-metrics-urls=http://127.0.0.1:22999 | --listen-metrics-urls can't be \"http://127.0.0.1:22999\", because all 3",
                "--listen-client-http-urls=http://127.0.0.1:22999 | --listen-client-http-urls can't be",
                "--data-dir=elsewhere | --data-dir can't be \"elsewhere\", because the cluster sets it"
            })
    void flags_wrong_areRefusedInOneLine(String flag, String message) {
        assertThatThrownBy(IsolatedCluster.builder(3).flags(flag)::start)
                .isExactlyInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(message)
                .hasMessageNotContaining("\n")
                .cause()
                .isExactlyInstanceOf(Exception.class);
    }

    private static SSLContext trusting(Path ca) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream pem = Files.newInputStream(ca)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
