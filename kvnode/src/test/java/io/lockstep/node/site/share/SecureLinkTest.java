package io.lockstep.node.site.share;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.lockstep.api.AuthEnableRequest;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.AuthenticateRequest;
import io.lockstep.api.auth.Permission;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.config.TlsFiles;
import io.lockstep.proto.share.PeerLink;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Tag("tls")
class SecureLinkTest {
    @TempDir
    Path directory;

    @Test
    void link_withTlsAndUsers_namesTheWrongSetting_andWorksOnceItIsRight() throws Exception {
        TestCa ca = new TestCa("sites");
        ca.writeTo(directory.resolve("ca.crt"));
        ca.issue("any").writeTo(directory.resolve("any.crt"), directory.resolve("any.key"));
        Path password = Files.writeString(directory.resolve("password"), "wrong");
        try (KvNode first = start("a");
                KvNode second = start("b")) {
            TestSite a = site("a", first);
            TestSite b = withUsers(site("b", second));
            TestSite.connect(a, b);
            a.put("x", "1");
            b.put("y", "2");

            assertThat(a.awaitLink(PeerLink::getStopped).getProblem()).contains("--site-password-file");
            Files.writeString(password, "secret");
            a.awaitLink(link -> link.getStopped() && link.getProblem().contains("may not read"));
            assertThat(a.keys()).isEqualTo(Map.of("x", "1"));
            allowReading(b);

            a.awaitKeys(Map.of("x", "1", "y", "2"));
            b.awaitKeys(Map.of("x", "1", "y", "2"));
        }
    }

    private KvNode start(String name) {
        Path certificate = directory.resolve("any.crt");
        Path key = directory.resolve("any.key");
        Optional<Path> authorities = Optional.of(directory.resolve("ca.crt"));
        return KvNode.start(NodeConfig.embedded(directory.resolve(name))
                .clientUrls("https://127.0.0.1:0")
                .clientTls(new TlsFiles(certificate, key, authorities))
                .site(new SiteAccess(
                        authorities,
                        Optional.of(certificate),
                        Optional.of(key),
                        Optional.of("peer"),
                        Optional.of(directory.resolve("password")),
                        Duration.ZERO,
                        name.equals("a"))) // only b has users
                .build());
    }

    private static TestSite site(String name, KvNode node) {
        TestSite.soon().until(node::isLeader);
        String url = "https://127.0.0.1:" + node.clientAddresses().get(0).getPort();
        return new TestSite(name, node.channel(), List.of(url), "p/");
    }

    /** Turns auth on, and returns the site as root uses it. */
    private static TestSite withUsers(TestSite site) {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(site.channel());
        for (String name : List.of("root", "peer")) {
            auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName(name)
                    .setPassword("secret")
                    .build());
            auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(name)
                    .setRole(name)
                    .build());
        }
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
        Metadata headers = new Metadata();
        AuthenticateRequest root = AuthenticateRequest.newBuilder()
                .setName("root")
                .setPassword("secret")
                .build();
        headers.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                auth.authenticate(root).getToken());
        return site.through(
                ClientInterceptors.intercept(site.channel(), MetadataUtils.newAttachHeadersInterceptor(headers)));
    }

    private static void allowReading(TestSite site) {
        Permission.Builder read = Permission.newBuilder()
                .setPermType(Permission.Type.READ)
                .setKey(site.key(""))
                .setRangeEnd(ByteString.copyFromUtf8("p0"));
        AuthGrpc.newBlockingStub(site.channel())
                .roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("peer")
                        .setPerm(read)
                        .build());
    }
}
