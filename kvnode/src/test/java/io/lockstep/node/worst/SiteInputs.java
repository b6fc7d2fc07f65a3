package io.lockstep.node.worst;

import static io.lockstep.node.worst.SmallestMember.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.KvNode;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.site.YieldSiteRequest;
import java.net.URI;
import java.util.concurrent.Callable;

/** The worst inputs that another site, which has ample memory, can send to the smallest member. */
final class SiteInputs {
    private static final int PREFIXES = 16;

    private SiteInputs() {}

    /** Huge values and keys come right after tiny ones, when the pages have grown to their most keys. */
    static void standby(SmallestMember member) throws Throwable {
        int tiny = Sizes.scaled(390_000);
        member.fill(Shape.TINY, tiny);
        putLarge(member, "m", Shape.HUGE_VALUES.beyondHeap() / 2, Shape.HUGE_VALUES);
        putLarge(member, "n", Shape.HUGE_KEYS.beyondHeap() / 4, Shape.HUGE_KEYS);
        member.prepare(
                Commands.command("compaction { revision: %d }", member.state().revision()));
        try (OtherSite source = new OtherSite(member.startOtherSite())) {
            Channel standby = member.startNode().channel();
            member.measure(
                    "resync of " + tiny + " tiny keys, huge values and huge keys", () -> follow(standby, source));
            member.measure("follows the deletion of the tiny keys", () -> {
                KVGrpc.newBlockingStub(source.channel)
                        .deleteRange(Commands.command("delete_range { %s }", Commands.ALL)
                                .getDeleteRange());
                awaitEqual(standby, source.channel);
            });
        }
    }

    static void plannedSwitch(SmallestMember member) throws Throwable {
        int count = Sizes.LEASES;
        LeaseInputs.grant(member, count, 3_600);
        try (OtherSite source = new OtherSite(member.startOtherSite())) {
            Channel standby = member.startNode().channel();
            follow(standby, source);
            Site successor = eventually()
                    .until(() -> status(source.channel).getRecord().getStandbysList(), all -> !all.isEmpty())
                    .get(0);
            member.measure("takes over " + count + " leases", () -> switchOver(source.channel, standby, successor));
            Site former = status(standby).getRecord().getStandbys(0);
            member.measure("hands them back", () -> switchOver(standby, source.channel, former));
            assertThat(status(source.channel).getFitness().getLeases()).isEqualTo(count);
        }
    }

    /** Every link has the largest rows waiting, and all links get through at the same moment. */
    static void sharing(SmallestMember member) throws Throwable {
        ByteString value = ByteString.copyFrom(new byte[Sizes.FULL ? 12 << 20 : 3 << 20]);
        for (int i = 0; i < 2 * PREFIXES; i++) {
            member.prepare(Command.newBuilder()
                    .setPut(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(prefix(i / 2) + i))
                            .setValue(value)));
        }
        try (OtherSite peer = new OtherSite(member.startOtherSite())) {
            KvNode node = member.startNode();
            // The peer never has to reach this site, so it gets its own address.
            share(peer.channel, "large", Peer.newBuilder().setSite("small").addEndpoints(peer.url));
            member.measure(PREFIXES + " links pull rows of " + value.size() + " bytes", () -> {
                share(
                        node.channel(),
                        "small",
                        Peer.newBuilder().setSite("large").addEndpoints(peer.url));
                eventually().until(() -> SmallestMember.keys(node) == 2 * PREFIXES);
            });
        }
    }

    private static String prefix(int number) {
        return "k" + number + "/";
    }

    private static void share(Channel site, String name, Peer.Builder peer) {
        Join.Builder join = Join.newBuilder()
                .setSite(name)
                .addPeers(peer)
                .setRule(ConflictRule.KEEP)
                .setKeys(Join.Keys.MERGE);
        for (int i = 0; i < PREFIXES; i++) {
            ChangeShareRequest request = ChangeShareRequest.newBuilder()
                    .setPrefix(ByteString.copyFromUtf8(prefix(i)))
                    .setJoin(join)
                    .build();
            retry(() -> SharesGrpc.newBlockingStub(site).change(request));
        }
    }

    private static void putLarge(SmallestMember member, String prefix, int count, Shape shape) {
        for (int i = 0; i < count; i++) {
            member.prepare(Command.newBuilder()
                    .setPut(shape.put(i)
                            .setKey(ByteString.copyFromUtf8(prefix + i).concat(shape.key(i)))));
        }
    }

    private static void follow(Channel standby, OtherSite source) {
        retry(() -> SitesGrpc.newBlockingStub(standby)
                .follow(FollowSiteRequest.newBuilder().addEndpoints(source.url).build()));
        awaitEqual(standby, source.channel);
    }

    private static void switchOver(Channel from, Channel to, Site successor) {
        retry(() -> SitesGrpc.newBlockingStub(from)
                .yield(YieldSiteRequest.newBuilder().setTo(successor).build()));
        retry(() -> SitesGrpc.newBlockingStub(to).lead(LeadSiteRequest.getDefaultInstance()));
    }

    private static void awaitEqual(Channel standby, Channel source) {
        eventually()
                .until(() -> status(standby).getHeader().getRevision()
                        == status(source).getHeader().getRevision());
        assertThat(count(standby)).isEqualTo(count(source));
    }

    private static long count(Channel site) {
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(SourceClient.FIRST_KEY)
                .setRangeEnd(SourceClient.FIRST_KEY)
                .setCountOnly(true)
                .setSerializable(true)
                .build();
        return retry(() -> KVGrpc.newBlockingStub(site).range(all)).getCount();
    }

    private static SiteStatusResponse status(Channel site) {
        return retry(() -> SitesGrpc.newBlockingStub(site).status(SiteStatusRequest.getDefaultInstance()));
    }

    private static <T> T retry(Callable<T> call) {
        return eventually().until(call, response -> true);
    }

    private record OtherSite(String url, ManagedChannel channel) implements AutoCloseable {
        OtherSite(String url) {
            this(
                    url,
                    NettyChannelBuilder.forAddress("127.0.0.1", URI.create(url).getPort())
                            .usePlaintext()
                            .build());
        }

        @Override
        public void close() {
            channel.shutdownNow();
        }
    }
}
