package io.lockstep.node;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.fixtures.Requests.getRequest;
import static io.lockstep.node.NamedNodes.TIMEOUT;
import static io.lockstep.node.NamedNodes.served;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.base.tls.TestClient;
import io.lockstep.node.config.EmbeddedConfig;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.config.TlsFiles;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SitesGrpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A source and its standby "b" require client certificates. The standby's second member, "c", does not. */
@Tag("full")
@Tag("tls")
class OpenStandbyMemberTest {
    private static final String REFUSAL = "this member serves no keys while it is less protected than its source:"
            + " client certificates are required at the source but not at this member";

    @TempDir
    Path folder;

    @Test
    void member_withoutTheProtectionOfItsSource_servesNoKeys_untilItIsProtectedOrAllowedToBeOpen() throws Exception {
        TestCa ca = new TestCa("ca");
        ca.writeTo(folder.resolve("ca"));
        ca.issue("node").writeTo(folder.resolve("crt"), folder.resolve("key"));
        try (NamedNodes nodes = new NamedNodes(folder)) {
            KvNode source = nodes.start(withTls(nodes.settings("a", "a"), true, false));
            KvNode standby = nodes.start(withTls(nodes.settings("b", "b"), true, false));
            nodes.put("a", "secret");
            served(() -> SitesGrpc.newBlockingStub(standby.channel())
                    .follow(FollowSiteRequest.newBuilder()
                            .addEndpoints("https://127.0.0.1:"
                                    + source.clientAddresses().getFirst().getPort())
                            .build()));
            nodes.awaitStale("b", "secret");
            nodes.add("b", "c", false);
            KvNode open = nodes.start(withTls(nodes.settings("c", "b", "c").joining(), false, false));
            Channel channel = open.channel();
            await().atMost(TIMEOUT)
                    .until(() -> MaintenanceGrpc.newBlockingStub(channel)
                                    .status(StatusRequest.getDefaultInstance())
                                    .getHeader()
                                    .getRevision()
                            == 2);

            for (ThrowingCallable call : callsOnKeys(nodes, channel)) {
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThatThrownBy(call)
                                .hasMessageStartingWith("UNAVAILABLE")
                                .hasMessageContaining(REFUSAL));
            }
            assertThat(new TestClient(ca, null).get(open.clientAddresses().getFirst(), "TLSv1.3", "/readyz"))
                    .startsWith("HTTP/1.1 503")
                    .contains(REFUSAL);
            assertThat(SitesGrpc.newBlockingStub(channel)
                            .status(SiteStatusRequest.getDefaultInstance())
                            .getProblem())
                    .contains("--trusted-ca-file", "--site-allow-open");
            assertThat(nodes.keys("b")).containsExactly("secret");

            for (boolean isProtected : List.of(true, false)) {
                nodes.node("c").close();
                nodes.start(withTls(nodes.settings("c", "b", "c").joining(), isProtected, !isProtected));
                nodes.awaitStale("c", "secret");
            }
        }
    }

    private static List<ThrowingCallable> callsOnKeys(NamedNodes nodes, Channel channel) {
        RangeRequest stale = RangeRequest.newBuilder()
                .setKey(bytes("secret"))
                .setSerializable(true)
                .build();
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(stale))
                .build();
        return List.of(
                () -> nodes.kv("c").range(stale),
                () -> nodes.kv("c").range(getRequest("secret")),
                () -> nodes.kv("c").txn(txn),
                () -> nodes.kv("c").rangeStream(stale).next(),
                () -> WatchGrpc.newBlockingV2Stub(channel)
                        .withDeadlineAfter(Duration.ofSeconds(10))
                        .watch()
                        .read(),
                () -> LeaseGrpc.newBlockingStub(channel)
                        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                                .setID(1)
                                .setKeys(true)
                                .build()),
                () -> MaintenanceGrpc.newBlockingStub(channel)
                        .snapshot(SnapshotRequest.getDefaultInstance())
                        .next());
    }

    private EmbeddedConfig withTls(EmbeddedConfig settings, boolean requiresCertificates, boolean allowsOpen) {
        Optional<Path> ca = Optional.of(folder.resolve("ca"));
        Path certificate = folder.resolve("crt");
        Path key = folder.resolve("key");
        return settings.clientUrls("https://127.0.0.1:0")
                .clientTls(new TlsFiles(certificate, key, ca.filter(_ -> requiresCertificates)))
                .site(new SiteAccess(
                        ca,
                        Optional.of(certificate),
                        Optional.of(key),
                        Optional.empty(),
                        Optional.empty(),
                        Duration.ZERO,
                        allowsOpen));
    }
}
