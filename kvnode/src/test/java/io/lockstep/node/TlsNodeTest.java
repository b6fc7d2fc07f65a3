package io.lockstep.node;

import static io.lockstep.fixtures.Requests.getRequest;
import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Channel;
import io.grpc.ClientTransportFilter;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.AuthEnableRequest;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.auth.UserAddOptions;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.base.tls.TestClient;
import io.lockstep.node.config.AuthSettings;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.TlsFiles;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose clients show certificates. */
@Tag("full")
@Tag("tls")
class TlsNodeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private TestCa ca;
    private KvNode node;
    private ManagedChannel root;

    @BeforeEach
    void start() throws Exception {
        ca = new TestCa("first");
        Path tls = Files.createDirectory(directory.resolve("tls"));
        ca.writeTo(tls.resolve("ca.crt"));
        ca.issue("server").writeTo(tls.resolve("server.crt"), tls.resolve("server.key"));
        AuthSettings defaults = AuthSettings.DEFAULT;
        node = KvNode.start(NodeConfig.embedded(directory.resolve("data"))
                .clientUrls("https://127.0.0.1:0")
                .clientTls(new TlsFiles(
                        tls.resolve("server.crt"), tls.resolve("server.key"), Optional.of(tls.resolve("ca.crt"))))
                .auth(new AuthSettings(defaults.tokens(), defaults.tokenIdle(), 4, true))
                .build());
        root = client("root").channel(address());
    }

    @AfterEach
    void close() {
        root.shutdownNow();
        node.close();
    }

    private InetSocketAddress address() {
        return node.clientAddresses().get(0);
    }

    private TestClient client(String name) throws Exception {
        return new TestClient(ca, ca.issue(name));
    }

    private static void put(Channel channel, String key) {
        KVGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS).put(putRequest(key));
    }

    private void withAuth() {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(root).withDeadlineAfter(20, TimeUnit.SECONDS);
        for (String user : List.of("root", "ann")) {
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName(user)
                    .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                    .build());
        }
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build());
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    @Test
    void watch_whileCertificatesAndTheCaAreReplaced_livesOnUntilItsCaIsRemoved() throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        StreamObserver<WatchRequest> requests = WatchGrpc.newStub(root).watch(new StreamObserver<WatchResponse>() {
            @Override
            public void onNext(WatchResponse response) {
                if (response.getCreated()) {
                    seen.add("created");
                }
                response.getEventsList()
                        .forEach(event -> seen.add(event.getKv().getKey().toStringUtf8()));
            }

            @Override
            public void onError(Throwable failure) {
                seen.add("ended: " + failure);
            }

            @Override
            public void onCompleted() {
                seen.add("ended");
            }
        });
        requests.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")))
                .build());
        await().atMost(TIMEOUT).until(() -> seen.contains("created"));

        Path tls = directory.resolve("tls");
        TestCa next = new TestCa("next");
        TestCa.write(tls.resolve("ca.crt"), TestCa.pem(ca.certificate()) + TestCa.pem(next.certificate()));
        next.issue("server").writeTo(tls.resolve("server.crt"), tls.resolve("server.key"));
        TestClient covered = new TestClient(next, next.issue("root"));
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(covered.get(address(), "TLSv1.3", "/health")).contains("\"health\":\"true\""));

        ManagedChannel fresh = covered.channel(address());
        try {
            put(fresh, "a");
        } finally {
            fresh.shutdownNow();
        }
        await().atMost(TIMEOUT).until(() -> seen.equals(List.of("created", "a")));
        put(root, "a"); // over the connection of before
        await().atMost(TIMEOUT).during(Duration.ofSeconds(2)).until(() -> seen.equals(List.of("created", "a", "a")));

        next.writeTo(tls.resolve("ca.crt"));

        await().atMost(TIMEOUT).until(() -> seen.size() > 3);
        assertThat(seen.get(3)).contains("ended", "UNAVAILABLE");
    }

    @Test
    void commonName_ofTheCertificate_isTheUser() throws Exception {
        withAuth();
        put(root, "k");
        ManagedChannel ann = client("ann").channel(address());
        ManagedChannel stranger = client("stranger").channel(address());
        ManagedChannel ofManyNames = client("root,CN=Users").channel(address());
        try {
            put(ofManyNames, "k");
            assertThatThrownBy(() -> put(ann, "k"))
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessage("PERMISSION_DENIED: etcdserver: permission denied");
            assertThatThrownBy(() -> put(stranger, "k")).hasMessageContaining("permission denied");
            assertThat(HealthGrpc.newBlockingStub(stranger)
                            .withDeadlineAfter(10, TimeUnit.SECONDS)
                            .check(HealthCheckRequest.getDefaultInstance())
                            .getStatus())
                    .isEqualTo(ServingStatus.SERVING);
        } finally {
            ann.shutdownNow();
            stranger.shutdownNow();
            ofManyNames.shutdownNow();
        }
    }

    @Test
    void commonName_ofAResumedSession_isStillTheUser() throws Exception {
        withAuth();
        SslContext remembering = client("root").forGrpc();
        List<Long> sessionStarts = new CopyOnWriteArrayList<>();
        for (int connection = 0; connection < 2; connection++) {
            ManagedChannel channel = NettyChannelBuilder.forAddress(
                            "127.0.0.1", address().getPort())
                    .sslContext(remembering)
                    .addTransportFilter(new ClientTransportFilter() {
                        @Override
                        public Attributes transportReady(Attributes transport) {
                            sessionStarts.add(Objects.requireNonNull(transport.get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                                    .getCreationTime());
                            return transport;
                        }
                    })
                    .build();
            try {
                put(channel, "k");
            } finally {
                channel.shutdownNow();
            }
        }
        assertThat(sessionStarts).hasSize(2).containsOnly(sessionStarts.get(0));
    }

    /**
     * CVE-2018-16886: in etcd the gateway's own certificate made everybody who came through it its user. A certificate counts
     * for nobody here, and a token for whom it is.
     */
    @Test
    void commonName_ofWhoComesThroughTheGateway_isNobody() throws Exception {
        withAuth();
        HttpClient http = HttpClient.newBuilder()
                .sslContext(client("root").context())
                .version(HttpClient.Version.HTTP_1_1)
                .build();
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(
                                URI.create("https://localhost:" + address().getPort() + "/v3/kv/range"))
                        .timeout(TIMEOUT)
                        .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"aw==\"}"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("user name is empty");
        assertThat(KVGrpc.newBlockingStub(root)
                        .withDeadlineAfter(10, TimeUnit.SECONDS)
                        .range(getRequest("k"))
                        .getCount())
                .isZero();

        String metrics = http.send(
                        HttpRequest.newBuilder(URI.create(
                                        "https://localhost:" + address().getPort() + "/metrics"))
                                .timeout(TIMEOUT)
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
        String end = metrics.replaceFirst(
                "(?s).*\nlockstep_certificate_end_time_seconds\\{port=\"client\"} (\\S+)\n.*", "$1");
        // The CA was made before the server's certificate, so it expires first.
        Instant caEnd = ca.certificate().getNotAfter().toInstant();
        assertThat((long) Double.parseDouble(end)).isEqualTo(caEnd.getEpochSecond());
    }
}
