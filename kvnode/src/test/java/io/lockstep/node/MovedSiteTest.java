package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.ShareStatusRequest;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.site.YieldSiteRequest;
import io.lockstep.proto.timeline.SiteEndpoints;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The site of the members a and b changes its client URLs, while a standby and a sharing site call it. */
@Tag("full")
final class MovedSiteTest {
    @TempDir
    Path folder;

    private final Map<String, String> clientUrls = new TreeMap<>();
    private NamedNodes nodes;

    @BeforeEach
    void prepare() {
        nodes = new NamedNodes(folder);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private static String newUrl() {
        return "http://127.0.0.1:" + TestPortAllocator.take();
    }

    private void start(String name, String... cluster) {
        nodes.start(nodes.settings(name, cluster).clientUrls(clientUrls.computeIfAbsent(name, key -> newUrl())));
    }

    private SharesGrpc.SharesBlockingStub shares(String name) {
        return SharesGrpc.newBlockingStub(nodes.node(name).channel());
    }

    private SitesGrpc.SitesBlockingStub standby() {
        return SitesGrpc.newBlockingStub(nodes.node("standby").channel());
    }

    private SiteStatusResponse status() {
        return standby().status(SiteStatusRequest.getDefaultInstance());
    }

    private void share(String name, String peer, List<String> endpoints) {
        ChangeShareRequest request = ChangeShareRequest.newBuilder()
                .setPrefix(ByteString.copyFromUtf8("p/"))
                .setJoin(Join.newBuilder()
                        .setSite(name)
                        .addPeers(Peer.newBuilder().setSite(peer).addAllEndpoints(endpoints)))
                .build();
        NamedNodes.served(() -> shares(name).change(request));
    }

    private void awaitKnown(String loadBalancer) {
        Supplier<List<String>> atStandby =
                () -> SiteEndpoints.current(status().getRecord().getSource());
        Supplier<List<String>> atPeer = () -> shares("peer")
                .status(ShareStatusRequest.getDefaultInstance())
                .getShares(0)
                .getShare()
                .getPeers(0)
                .getEndpointsList();
        for (Supplier<List<String>> known : List.of(atStandby, atPeer)) {
            await().atMost(NamedNodes.TIMEOUT)
                    .untilAsserted(() -> assertThat(known.get())
                            .containsExactlyInAnyOrder(loadBalancer, clientUrls.get("a"), clientUrls.get("b")));
        }
    }

    @Test
    void standby_thatAlsoListensOnAUnixSocket_registersAndTakesOverAtItsOtherAddress() {
        String url = newUrl();
        start("a", "a");
        nodes.start(nodes.settings("standby", "standby").clientUrls("unix:" + folder.resolve("s"), url));

        NamedNodes.served(() -> standby()
                .follow(FollowSiteRequest.newBuilder()
                        .addEndpoints(clientUrls.get("a"))
                        .build()));

        var source = SitesGrpc.newBlockingStub(nodes.node("a").channel());
        await().atMost(NamedNodes.TIMEOUT)
                .untilAsserted(() -> assertThat(source.status(SiteStatusRequest.getDefaultInstance())
                                .getRecord()
                                .getStandbysList())
                        .flatExtracting(Site::getEndpointsList)
                        .containsExactly(url));

        Site successor = Site.newBuilder()
                .addEndpoints("unix://" + folder.resolve("s"))
                .addEndpoints(url)
                .build();
        NamedNodes.served(() ->
                source.yield(YieldSiteRequest.newBuilder().setTo(successor).build()));
        nodes.put("standby", "leads");
    }

    @Test
    void allMembers_moveOneAfterTheOther_otherSitesKeepUpAndRememberIt() {
        List.of("a", "b").forEach(name -> start(name, "a", "b"));
        List.of("standby", "peer").forEach(name -> start(name, name));
        nodes.awaitMembers("a", "a", "b");
        String loadBalancer = newUrl(); // It is down.
        List<String> given = List.of(clientUrls.get("a"), loadBalancer);
        NamedNodes.served(() -> standby()
                .follow(FollowSiteRequest.newBuilder().addAllEndpoints(given).build()));
        share("a", "peer", List.of(clientUrls.get("peer")));
        share("peer", "a", given);
        awaitKnown(loadBalancer);

        for (String name : List.of("a", "b")) {
            nodes.node(name).close();
            String left = clientUrls.remove(name);
            if (name.equals("a")) {
                // Another cluster takes the address that was left.
                clientUrls.put("stranger", left);
                start("stranger", "stranger");
            }
            start(name, "a", "b");
            awaitKnown(loadBalancer);
        }
        for (String name : List.of("standby", "peer")) {
            nodes.crash(name);
            start(name, name);
        }

        nodes.put("a", "p/later");
        nodes.awaitStale("standby", "p/later");
        nodes.awaitStale("peer", "p/later");
        assertThat(status().getLink().getProblem()).isEmpty();
        assertThat(status().getRecord().getSource().getEndpointsList()).isEqualTo(given);
    }
}
