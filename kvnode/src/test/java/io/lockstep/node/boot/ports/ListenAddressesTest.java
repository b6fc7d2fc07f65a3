package io.lockstep.node.boot.ports;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.KvNode;
import io.lockstep.node.NodeInternals;
import io.lockstep.node.NodeStartException;
import io.lockstep.node.base.tls.TestClient;
import io.lockstep.node.config.EmbeddedConfig;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeFlags;
import io.lockstep.node.config.Ports;
import io.lockstep.node.config.SettingSources;
import io.lockstep.node.config.Settings;
import io.lockstep.node.config.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The addresses of the client port and what they demand, from the flags to the sockets. */
@Tag("full")
@Tag("tls")
class ListenAddressesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String OK = "HTTP/1.1 200";
    private static final String NOT_FOUND = "HTTP/1.1 404";
    private static final String RANGE = "POST /v3/kv/range";

    /** Relative, since the path of a socket is limited to about 100 bytes, and a checkout may lie deep. */
    private Path directory;

    @BeforeEach
    void shortPath(@TempDir Path temporary) {
        directory = Path.of("").toAbsolutePath().relativize(temporary);
    }

    /** "@" stands for the test's directory. */
    private NodeConfig parse(String line) {
        NodeFlags flags = new NodeFlags();
        new CommandLine(flags)
                .parseArgs(("--data-dir=@/data " + line)
                        .replace("@", directory.toString())
                        .split(" "));
        return flags.toConfig();
    }

    /** A node with these flags for its ports, and with ports that the system chooses. */
    private EmbeddedConfig with(String line) {
        return NodeConfig.embedded(directory.resolve("data")).ports(parse(line).ports());
    }

    /** Returns once the node serves. */
    private static KvNode start(NodeConfig config) {
        KvNode node = KvNode.start(config);
        put(node.channel());
        return node;
    }

    private SocketAddress socket(String name) {
        return UnixDomainSocketAddress.of(directory.resolve(name));
    }

    private static String ask(SocketAddress address, String request, String... headers) throws IOException {
        String head = headers.length == 0 ? "Host: localhost" : String.join("\r\n", headers);
        try (SocketChannel channel = SocketChannel.open(address)) {
            String text = request + " HTTP/1.1\r\n" + head + "\r\nConnection: close\r\n\r\n";
            channel.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
            return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void put(Channel channel) {
        PutRequest put = putRequest("k");
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> KVGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(TIMEOUT)
                        .put(put)
                        .hasHeader());
    }

    private static void putAndClose(ManagedChannel channel) {
        try {
            put(channel);
        } finally {
            channel.shutdownNow();
        }
    }

    private static ManagedChannel plain(InetSocketAddress address) {
        return NettyChannelBuilder.forAddress(address).usePlaintext().build();
    }

    private TlsFiles files(TestCa ca) throws Exception {
        ca.issue("server").writeTo(directory.resolve("crt"), directory.resolve("key"));
        return new TlsFiles(
                directory.resolve("crt"), directory.resolve("key"), Optional.of(ca.writeTo(directory.resolve("ca"))));
    }

    @Test
    void metricsUrl_nextToMutualTls_servesProbesAndNothingElse() throws Exception {
        NodeConfig config = with("--listen-metrics-urls=unix://@/m")
                .clientUrls("https://127.0.0.1:0")
                .clientTls(files(new TestCa("ca")))
                .build();
        try (KvNode node = start(config)) {
            for (String page : new String[] {"/health?serializable=true", "/livez", "/readyz", "/metrics"}) {
                await().atMost(TIMEOUT)
                        .untilAsserted(() ->
                                assertThat(ask(socket("m"), "GET " + page)).startsWith(OK));
            }
            for (String other : new String[] {RANGE, "POST /v3/watch", "PUT /config/local/log", "GET /version"}) {
                assertThat(ask(socket("m"), other)).startsWith(NOT_FOUND);
            }
            assertThat(ask(socket("m"), "POST /health/../v3/kv/range")).startsWith("HTTP/1.1 301");
            try (SocketChannel grpc = SocketChannel.open(socket("m"))) {
                grpc.write(ByteBuffer.wrap("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII)));
                assertThat(Channels.newInputStream(grpc).readNBytes(12))
                        .asString()
                        .isEqualTo("HTTP/1.1 505");
            }
        }
        assertThat(directory.resolve("m")).doesNotExist();
    }

    @Test
    void httpUrl_takesThePagesAndTheGatewayFromTheClientUrl() throws Exception {
        try (KvNode node = start(with("--listen-client-http-urls=unix://@/h").build())) {
            InetSocketAddress clients = node.clientAddresses().get(0);
            putAndClose(plain(clients));

            assertThat(ask(socket("h"), RANGE)).contains("key is not provided");
            assertThat(ask(socket("h"), "GET /version")).startsWith(OK);
            assertThat(ask(clients, RANGE)).startsWith(NOT_FOUND);
            assertThat(ask(clients, "GET /version")).startsWith(NOT_FOUND);
        }
    }

    @Test
    void clientUrls_ofEachKindSideBySide_areServedAndAdvertised() throws Exception {
        TestCa ca = new TestCa("ca");
        String unix = "unix://" + directory.resolve("s");
        NodeConfig config = with("--name=n")
                .clientUrls(unix, "https://127.0.0.1:0", "http://127.0.0.1:0")
                .clientTls(files(ca))
                .build();
        try (KvNode node = start(config)) {
            InetSocketAddress secured = node.clientAddresses().get(0);
            InetSocketAddress open = node.clientAddresses().get(1);
            putAndClose(new TestClient(ca, ca.issue("ann")).channel(secured));
            putAndClose(plain(open));

            assertThat(ask(socket("s"), "GET /version")).startsWith(OK);
            assertThat(new TestClient(ca, null).get(secured, "TLSv1.3", "/version"))
                    .doesNotContain(OK);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(
                                    NodeInternals.of(node).members().get(0).getClientUrlsList())
                            .containsExactly(
                                    unix,
                                    "https://127.0.0.1:" + secured.getPort(),
                                    "http://127.0.0.1:" + open.getPort()));
        }
    }

    @Test
    void socketPath_isTakenOverOnlyFromAProcessThatHasEnded() throws Exception {
        Path path = Files.writeString(directory.resolve("s"), "mine");
        NodeConfig config = with("--name=n").clientUrls("unix://" + path).build();
        assertThatThrownBy(() -> PortAvailabilityCheck.require(config))
                .hasMessageContaining(path + ": it is a file and not a socket");
        assertThat(path).hasContent("mine");

        Files.delete(path);
        try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            other.bind(socket("s"));
            assertThatThrownBy(() -> PortAvailabilityCheck.require(config))
                    .hasMessageContaining("another program has the socket");
        }
        assertThat(path).exists();
        PortAvailabilityCheck.require(config);
        assertThat(path).doesNotExist();
    }

    @Test
    void limitsOfHttp_keepForeignPagesAndNamesOut() throws Exception {
        String line = "--cors=https://ours.example --host-whitelist=localhost,::1 --enable-grpc-gateway=false"
                + " --listen-metrics-urls=unix://@/m";
        try (KvNode node = start(with(line).build())) {
            InetSocketAddress clients = node.clientAddresses().get(0);

            assertThat(ask(clients, "GET /version", "Host: [::1]:2379", "Origin: https://ours.example"))
                    .startsWith(OK)
                    .contains("access-control-allow-origin: https://ours.example");
            assertThat(ask(clients, "GET /version", "Host: localhost:2379", "Origin: https://other.example"))
                    .startsWith("HTTP/1.1 403")
                    .doesNotContain("access-control");
            assertThat(ask(clients, "POST /v3/watch", "Host: other.example")).startsWith("HTTP/1.1 421");
            assertThat(ask(socket("m"), "GET /metrics", "Host: other.example")).startsWith(OK);
            assertThat(ask(clients, RANGE)).startsWith(NOT_FOUND);
            assertThat(ask(clients, "POST /v3/watch")).startsWith(NOT_FOUND);
        }
    }

    @Test
    void limitsOfCertificates_refuseOtherNames_andAClientFromItsRevocationOn() throws Exception {
        TestCa ca = new TestCa("ca");
        TestCa.Issued ann = ca.issue("ann", "ann.example");
        TestCa.write(directory.resolve("crl"), TestCa.pem("X509 CRL", ca.revoke()));
        NodeConfig config = NodeConfig.embedded(directory.resolve("data"))
                .clientUrls("https://127.0.0.1:0")
                .clientTls(files(ca))
                .ports(parse("--listen-client-urls=https://127.0.0.1:1 --cert-file=@/crt --key-file=@/key"
                                + " --trusted-ca-file=@/ca --client-crl-file=@/crl --client-cert-allowed-cn=ann,bob"
                                + " --client-cert-allowed-hostname=ann.example --tls-min-version=TLS1.3")
                        .ports())
                .build();
        try (KvNode node = start(config)) {
            InetSocketAddress address = node.clientAddresses().get(0);
            TestClient resuming = new TestClient(ca, ann);
            await().atMost(TIMEOUT)
                    .until(() -> resuming.get(address, "TLSv1.3", "/version").startsWith(OK));
            assertThat(resuming.get(address, "TLSv1.2", "/version")).doesNotContain(OK);
            for (TestCa.Issued other :
                    new TestCa.Issued[] {ca.issue("eve", "ann.example"), ca.issue("bob", "bob.example")}) {
                assertThat(new TestClient(ca, other).get(address, "TLSv1.3", "/version"))
                        .doesNotContain(OK);
            }

            TestCa.write(directory.resolve("crl"), TestCa.pem("X509 CRL", ca.revoke(ann.certificate())));
            await().atMost(TIMEOUT)
                    .until(() -> !resuming.get(address, "TLSv1.3", "/version").startsWith(OK));
            putAndClose(new TestClient(ca, ca.issue("ann", "ann.example")).channel(address));
        }
    }

    @Test
    void limitsOfTls_leaveOneVersionAndSuite() throws Exception {
        TestCa ca = new TestCa("ca");
        String suite = "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256";
        NodeConfig config = with("--tls-max-version=TLS1.2 --cipher-suites=" + suite)
                .clientUrls("https://127.0.0.1:0")
                .clientTls(files(ca))
                .build();
        TestClient client = new TestClient(ca, ca.issue("ann"));
        try (KvNode node = start(config);
                SSLSocket socket = client.connect(node.clientAddresses().get(0), "TLSv1.2")) {
            assertThat(socket.getSession().getCipherSuite()).isEqualTo(suite);
            assertThat(client.get(node.clientAddresses().get(0), "TLSv1.3", "/version"))
                    .doesNotContain(OK);
        }
    }

    @Test
    void suites_thatDoNotFitTheKey_areRefusedUnlessTls13IsLeft() throws Exception {
        TlsFiles files = files(new TestCa("ca"));
        String suites = "--cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
        NodeConfig unusable = with("--tls-max-version=TLS1.2 " + suites)
                .clientUrls("https://127.0.0.1:0")
                .clientTls(files)
                .build();

        assertThatThrownBy(() -> start(unusable).close())
                .isInstanceOf(NodeStartException.class)
                .hasMessageContainingAll("no suite for the EC key", "add TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");
        try (KvNode node = start(
                with(suites).clientUrls("https://127.0.0.1:0").clientTls(files).build())) {
            assertThat(node.clientAddresses()).hasSize(1);
        }
    }

    /** As k3s and RKE2 write it. */
    @Test
    void file_withSectionsAndLists_setsListenersAndLimits() throws Exception {
        files(new TestCa("ca"));
        Path file = Files.writeString(directory.resolve("config"), """
                data-dir: @/data
                listen-peer-urls: https://127.0.0.1:2380,https://10.0.0.1:2380
                listen-metrics-urls: http://127.0.0.1:2381
                cipher-suites:
                - TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384
                - TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305
                client-transport-security:
                  auto-tls: true
                peer-transport-security:
                  cert-file: @/crt
                  key-file: @/key
                  trusted-ca-file: @/ca
                  allowed-cn: [a, b]
                """.replace("@", directory.toString()));
        List<String> arguments = List.of("--config-file=" + file);
        NodeFlags flags = new NodeFlags();
        new CommandLine(flags)
                .setDefaultValueProvider(SettingSources.of(arguments, Map.of(), Settings.names()))
                .parseArgs(arguments.get(0));

        Ports ports = flags.toConfig().ports();

        assertThat(ports.morePeerUrls()).hasToString("[https://10.0.0.1:2380]");
        assertThat(ports.metricsUrls()).hasToString("[http://127.0.0.1:2381]");
        assertThat(ports.tls().cipherSuites()).hasSize(2);
        assertThat(ports.tls().client().auto()).isTrue();
        assertThat(ports.tls().peer().commonNames()).containsExactly("a", "b");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--listen-metrics-urls=https://127.0.0.1:1 | is https:// and needs --cert-file and --key-file, or --auto-tls",
                "--listen-client-urls=unixs://s | is unixs:// and needs --cert-file",
                "--client-crl-file=crl | --client-crl-file needs --trusted-ca-file",
                "--peer-auto-tls=true --peer-cert-allowed-cn=a | --peer-cert-allowed-cn needs --peer-trusted-ca-file",
                "--auto-tls=true --trusted-ca-file=ca | --trusted-ca-file would have no effect",
                "--tls-min-version=TLS1.3 --tls-max-version=TLS1.2 | is above --tls-max-version",
                "--peer-client-cert-file=crt | belong together",
                "--listen-peer-urls=unix://s | is a unix socket, which only serves clients",
                "--peer-auto-tls=true --listen-peer-urls=http://127.0.0.1:1,https://127.0.0.1:2"
                        + " --initial-advertise-peer-urls=http://127.0.0.1:1 | call each other with TLS",
            })
    void settings_thatWouldNotProtect_areRefused(String line, String message) {
        assertThatThrownBy(() -> parse(line)).hasMessageContaining(message);
    }

    @Test
    void ports_thatProtectLessThanTheySeemTo_areWarnedOf() throws Exception {
        files(new TestCa("ca"));
        String peers = " --initial-advertise-peer-urls=https://127.0.0.1:2 --listen-peer-urls=https://127.0.0.1:2";

        assertThat(PortSecurityWarnings.of(parse("--auto-tls=true")))
                .singleElement()
                .asString()
                .contains("has no effect");
        assertThat(PortSecurityWarnings.of(parse("--peer-auto-tls=true" + peers + ",https://0.0.0.0:3")))
                .singleElement()
                .asString()
                .contains("https://0.0.0.0:3 IS OPEN: --peer-auto-tls");
        assertThat(PortSecurityWarnings.of(
                        parse("--peer-cert-file=@/crt --peer-key-file=@/key --peer-trusted-ca-file=@/ca" + peers
                                + ",http://0.0.0.0:3")))
                .singleElement()
                .asString()
                .contains("http://0.0.0.0:3 IS OPEN");
        assertThat(PortSecurityWarnings.of(parse(
                        "--cert-file=@/crt --key-file=@/key --listen-client-urls=https://0.0.0.0:1,http://0.0.0.0:2")))
                .singleElement()
                .asString()
                .contains("clients at http://0.0.0.0:2 need neither TLS nor a certificate");
        assertThat(PortSecurityWarnings.of(parse("--auth-token=none")))
                .singleElement()
                .asString()
                .contains("nobody can log in");
    }
}
