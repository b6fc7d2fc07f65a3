package io.lockstep.node.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.fixtures.CertificateRow;
import io.lockstep.fixtures.CertificateRow.Verdict;
import io.lockstep.fixtures.CertificateTable;
import io.lockstep.fixtures.TestCertificate;
import io.lockstep.node.base.tls.MemberTls;
import io.lockstep.node.base.tls.OutgoingTls;
import io.lockstep.node.base.tls.PemFiles;
import io.lockstep.node.base.tls.PortTlsContexts;
import io.lockstep.node.base.tls.TlsRules;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.proto.pem.VerifyingTrustManager;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the real etcd gives the verdicts of the {@link CertificateTable}, and that a node gives the same ones.
 * {@code CertificateTableOfClientsTest} does that for the Java client and {@code kv}.
 */
@Tag("full")
class CertificateTableTest {
    private static CertificateTable table;
    private static PemFiles files;
    private static Path trusted;

    private interface Attempt {
        boolean isAdmitted(CertificateRow row) throws Exception;
    }

    @BeforeAll
    static void writeFiles(@TempDir Path folder) throws Exception {
        table = new CertificateTable();
        trusted = table.writeTrusted(folder.resolve("trusted.crt"));
        files = new PemFiles(
                TestCertificate.write(folder.resolve("own.crt"), List.of(table.valid())),
                table.valid().writeKey(folder.resolve("own.key")),
                Optional.of(trusted));
    }

    @Test
    void etcd_onBothPorts_givesTheVerdictsOfTheTable() throws Exception {
        Path binary = Servers.etcdOrSkip();
        Ports ports = new Ports(TestPortAllocator.take(), TestPortAllocator.take());
        try (Server etcd = ServerLocation.startIn(location -> {
            List<String> command = new ArrayList<>(List.of(binary.toString(), "--unsafe-no-fsync"));
            command.addAll(ports.flags(location));
            return ServerProcess.launch("etcd", location, command);
        })) {
            for (int port : List.of(ports.client(), ports.peer())) {
                assertVerdicts(
                        table.rows(),
                        row -> row.isAdmittedAt(port),
                        row -> row.verdict().admitsClient());
            }
            etcd.requireAlive();
        }
    }

    @Test
    void etcdctl_judgingAServer_givesTheVerdictsOfTheTable() throws Exception {
        String etcdctl = Servers.etcdOrSkip().resolveSibling("etcdctl").toString();
        CertificateRow.Client client = address -> {
            Process process = new ProcessBuilder(
                            etcdctl,
                            "get",
                            "a",
                            "--endpoints=https://" + address,
                            "--cacert=" + trusted,
                            "--dial-timeout=60s",
                            "--command-timeout=60s")
                    .start();
            return () -> process.destroyForcibly().waitFor();
        };
        assertVerdicts(
                table.rows(),
                row -> row.isAdmittedBy(client),
                row -> row.verdict().admitsServer());
    }

    /** Unlike etcd's, our peer port also requires that the certificate is valid for servers. */
    @Test
    @Tag("tls")
    void node_onBothPorts_admitsWhatEtcdAdmits() throws Exception {
        Ports ports = new Ports(TestPortAllocator.take(), TestPortAllocator.take());
        try (Server node = ServerLocation.startIn(location -> LockstepServer.start(location, ports.flags(location)))) {
            assertVerdictsAt(ports.client(), row -> row.ofLockstep().admitsClient());
            assertVerdictsAt(
                    ports.peer(), row -> row.ofLockstep().admitsClient() && row.verdict() != Verdict.ONLY_AS_CLIENT);
            node.requireAlive();
        }
    }

    private static void assertVerdictsAt(int port, Predicate<CertificateRow> expected) throws Exception {
        assertVerdicts(rows(false), row -> row.isAdmittedAt(port), expected);
        // This failure also shows that BoringSSL has served the port so far.
        CertificateRow first = rows(true).get(0);
        assertThat(first.isAdmittedAt(port)).isNotEqualTo(OpenSsl.isAvailable());
        await().atMost(Duration.ofMinutes(1)).until(() -> first.isAdmittedAt(port));
        assertVerdicts(rows(true), row -> row.isAdmittedAt(port), expected);
    }

    @Test
    @Tag("tls")
    void node_connectingToAMemberOrASite_admitsWhatEtcdctlAdmits() throws Exception {
        PortTlsContexts member = PortTlsContexts.ofMembers(new MemberTls(files, Optional.empty(), TlsRules.NONE));
        assertVerdictsOf(row -> row.needsJdk() ? member.clientOfJdk() : member.client());

        SslContext first = OutgoingTls.context(Optional.of(trusted), Optional.empty(), Optional.empty(), false);
        SslContext later =
                OutgoingTls.context(Optional.of(trusted), Optional.empty(), Optional.empty(), OpenSsl.isAvailable());
        assertVerdictsOf(row -> row.needsJdk() ? first : later);
    }

    private static void assertVerdictsOf(Function<CertificateRow, SslContext> contexts) throws Exception {
        Attempt attempt = row -> row.isAdmittedBy(address -> {
            ManagedChannel channel = NettyChannelBuilder.forTarget(address)
                    .sslContext(contexts.apply(row))
                    .build();
            channel.getState(true);
            return channel::shutdownNow;
        });
        assertVerdicts(table.rows(), attempt, row -> row.ofLockstep().admitsServer());
    }

    @Test
    void refusal_namesTheCause() throws Exception {
        VerifyingTrustManager trust = VerifyingTrustManager.of(Optional.of(trusted));
        for (CertificateRow row : table.rows()) {
            SSLEngine engine = SSLContext.getDefault().createSSLEngine(row.host(), 1);
            if (!row.verdict().admitsClient()) {
                assertThat(catchThrowable(() -> trust.checkClientTrusted(row.certificates(), "UNKNOWN")))
                        .as(row.name())
                        .hasMessageContaining(row.reason());
            }
            if (!row.verdict().admitsServer()) {
                assertThat(catchThrowable(() -> trust.checkServerTrusted(row.certificates(), "UNKNOWN", engine)))
                        .as(row.name())
                        .hasMessageContaining(row.reason());
            }
        }
    }

    private static List<CertificateRow> rows(boolean needsJdk) {
        return table.rows().stream().filter(row -> row.needsJdk() == needsJdk).toList();
    }

    private static void assertVerdicts(List<CertificateRow> rows, Attempt attempt, Predicate<CertificateRow> expected)
            throws Exception {
        List<String> wrong = new ArrayList<>();
        for (CertificateRow row : rows) {
            boolean isAdmitted = attempt.isAdmitted(row);
            if (isAdmitted != expected.test(row)) {
                wrong.add((isAdmitted ? "admitted: " : "refused: ") + row.name());
            }
        }
        assertThat(wrong).isEmpty();
    }

    /** The ports with TLS. The server also gets a plain client port, at which it is asked whether it is ready. */
    private record Ports(int client, int peer) {
        List<String> flags(ServerLocation location) {
            String peerUrl = "https://127.0.0.1:" + peer;
            String clientUrls = "http://127.0.0.1:" + location.clientPort() + ",https://127.0.0.1:" + client;
            Stream<String> general = Stream.of(
                    "--name=default",
                    "--data-dir=" + location.directory().resolve("data"),
                    "--listen-client-urls=" + clientUrls,
                    "--advertise-client-urls=" + clientUrls,
                    "--listen-peer-urls=" + peerUrl,
                    "--initial-advertise-peer-urls=" + peerUrl,
                    "--initial-cluster=default=" + peerUrl,
                    // Whether a peer's certificate names its address is another check than the verifier's.
                    "--peer-skip-client-san-verification");
            Stream<String> certificates = Stream.of("--", "--peer-")
                    .flatMap(port -> Stream.of(
                            port + "cert-file=" + files.certificate(),
                            port + "key-file=" + files.key(),
                            port + "trusted-ca-file=" + trusted,
                            port + "client-cert-auth"));
            return Stream.concat(general, certificates).toList();
        }
    }
}
