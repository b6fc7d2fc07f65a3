package io.lockstep.node.site.source;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lockstep.api.AuthEnableRequest;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.auth.Permission;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.KvNode;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.config.TlsFiles;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class SourceClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static EventLoops loops;

    @BeforeAll
    static void open() {
        loops = new EventLoops(1, "source-client-test");
    }

    @AfterAll
    static void close() {
        loops.close();
    }

    private static SourceClient client(List<String> endpoints, SiteAccess access) {
        return new SourceClient(endpoints, access, loops, new LongAdder());
    }

    private static long put(Channel channel) {
        return KVGrpc.newBlockingStub(channel).put(putRequest("k")).getHeader().getRevision();
    }

    @Test
    void endpoint_ofAnyForm_isRead() {
        assertThat(SourceClient.address("a:1")).isEqualTo(new HostPort("a", 1, false));
        assertThat(SourceClient.address("http://[::1]:2379")).isEqualTo(new HostPort("::1", 2379, false));
        assertThat(SourceClient.address("https://a:1")).isEqualTo(new HostPort("a", 1, true));
        assertThatThrownBy(() -> SourceClient.address("ftp://a:1")).hasMessageContaining("\"ftp://a:1\"");
    }

    @Test
    void member_thatIsDownOrCutOff_isLeftForAnother() throws Exception {
        try (EmbeddedCluster source = EmbeddedCluster.start(3)) {
            int leader = source.awaitLeader();
            int cutOff = (leader + 1) % 3;
            long revision = put(source.channel(leader));
            source.isolate(cutOff);
            List<String> endpoints = new ArrayList<>(List.of(source.endpoint(cutOff), source.endpoint(leader)));
            try (SourceClient client = client(endpoints, SiteAccess.NONE)) {
                assertThat(client.head(TIMEOUT).get().revision()).isEqualTo(revision);
                assertThat(client.endpointUrl()).isEqualTo(source.endpoint(leader));
                source.heal();
                source.kill(leader);
                await().atMost(TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> client.head(TIMEOUT).get().revision() == revision);
                assertThat(client.endpointUrl()).isEqualTo(source.endpoint(cutOff));
            }
        }
    }

    @Test
    void source_atAnAddressThatASilentServerHad_isReached(@TempDir Path directory) throws Exception {
        int port = TestPortAllocator.take();
        String url = "http://127.0.0.1:" + port;
        Duration briefly = Duration.ofSeconds(1);
        try (SourceClient client = client(List.of(url), SiteAccess.NONE)) {
            Socket held;
            try (ServerSocket silent = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                client.head(briefly);
                held = silent.accept();
            }
            try (held;
                    KvNode node = KvNode.start(
                            NodeConfig.embedded(directory).clientUrls(url).build())) {
                await().atMost(Duration.ofSeconds(60))
                        .ignoreExceptions()
                        .until(() -> client.head(briefly).get().revision() == 1 && node.isLeader());
            }
        }
    }

    @Test
    void download_overAThinLink_timesOutOnSilenceAndNotOnItsDuration() throws Exception {
        ByteString key = ByteString.copyFromUtf8("large");
        ByteString value = ByteString.copyFrom(new byte[1_000_000]);
        RangeRequest read = RangeRequest.newBuilder().setKey(key).build();
        Duration silence = Duration.ofSeconds(4);
        try (EmbeddedCluster source = EmbeddedCluster.start(1);
                ThinLink thin = new ThinLink(SourceClient.address(source.endpoint(0)), Long.MAX_VALUE);
                ThinLink breaking = new ThinLink(SourceClient.address(source.endpoint(0)), 100_000);
                SourceClient slow = client(List.of(thin.endpoint()), SiteAccess.NONE);
                SourceClient cut = client(List.of(breaking.endpoint()), SiteAccess.NONE)) {
            KVGrpc.newBlockingStub(source.channel(0)).put(putRequest(key, value));
            slow.head(TIMEOUT).get();

            var whole = slow.download(KVGrpc.getRangeMethod(), read, silence);
            var partial = cut.download(KVGrpc.getRangeMethod(), read, silence);

            assertThat(whole.get().getKvs(0).getValue().size()).isEqualTo(value.size());
            assertThatThrownBy(partial::get).hasMessageContaining("DEADLINE_EXCEEDED: nothing has arrived");
        }
    }

    @Test
    void user_withPermissionToRead_isLoggedInAgainWhenItsTokenEnds(@TempDir Path directory) throws Exception {
        try (EmbeddedCluster source = EmbeddedCluster.start(1)) {
            long revision = put(source.channel(0));
            secure(AuthGrpc.newBlockingStub(source.channel(0)));
            Path password = Files.writeString(directory.resolve("password"), "\uFEFFsecret\r\n");
            SiteAccess access = new SiteAccess(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of("reader"),
                    Optional.of(password),
                    Duration.ZERO,
                    false);
            try (SourceClient client = client(source.endpoints(), access)) {
                assertThat(client.head(TIMEOUT).get().revision()).isEqualTo(revision);
                source.restart(0); // which ends all tokens
                source.awaitReady(TIMEOUT);
                assertThat(client.head(TIMEOUT).get().revision()).isEqualTo(revision);
            }
            try (SourceClient client = client(source.endpoints(), SiteAccess.NONE)) {
                assertThatThrownBy(() -> client.head(TIMEOUT).get()).hasMessageContaining("user name is empty");
            }
        }
    }

    @ParameterizedTest
    @Tag("tls")
    @ValueSource(strings = {"secp256r1", "Ed25519"})
    void sourceWithTls_isReachedWithTheCertificatesOfTheSettings(String kind, @TempDir Path directory)
            throws Exception {
        TestCa ca = new TestCa("source");
        Path authorities = directory.resolve("ca.crt");
        Path certificate = directory.resolve("any.crt");
        Path key = directory.resolve("any.key");
        ca.writeTo(authorities);
        ca.issueWithKey("any", kind).writeTo(certificate, key);
        NodeConfig config = NodeConfig.embedded(directory.resolve("data"))
                .clientUrls("https://127.0.0.1:0")
                .clientTls(new TlsFiles(certificate, key, Optional.of(authorities)))
                .build();
        try (KvNode node = KvNode.start(config)) {
            List<String> endpoint =
                    List.of("https://127.0.0.1:" + node.clientAddresses().get(0).getPort());
            SiteAccess access = new SiteAccess(
                    Optional.of(authorities),
                    Optional.of(certificate),
                    Optional.of(key),
                    Optional.empty(),
                    Optional.empty(),
                    Duration.ZERO,
                    false);
            try (SourceClient client = client(endpoint, access)) {
                await().atMost(TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> client.head(TIMEOUT).get().revision() == 1);
                // By now the client may have changed its provider of TLS.
                assertThat(client.head(TIMEOUT).get().revision()).isEqualTo(1);
            }
            try (SourceClient client = client(endpoint, SiteAccess.NONE)) {
                assertThatThrownBy(() -> client.head(TIMEOUT).get()).hasMessageContaining("UNAVAILABLE");
            }
        }
    }

    private static void secure(AuthGrpc.AuthBlockingStub auth) {
        ByteString all = SourceClient.FIRST_KEY;
        Permission read = Permission.newBuilder()
                .setPermType(Permission.Type.READ)
                .setKey(all)
                .setRangeEnd(all)
                .build();
        var added = List.of(
                auth.userAdd(AuthUserAddRequest.newBuilder()
                        .setName("root")
                        .setPassword("root")
                        .build()),
                auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                        .setUser("root")
                        .setRole("root")
                        .build()),
                auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("reads").build()),
                auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("reads")
                        .setPerm(read)
                        .build()),
                auth.userAdd(AuthUserAddRequest.newBuilder()
                        .setName("reader")
                        .setPassword("secret")
                        .build()),
                auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                        .setUser("reader")
                        .setRole("reads")
                        .build()),
                auth.authEnable(AuthEnableRequest.getDefaultInstance()));
        assertThat(added).hasSize(7);
    }
}
