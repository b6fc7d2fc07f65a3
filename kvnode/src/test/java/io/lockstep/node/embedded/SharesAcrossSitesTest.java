package io.lockstep.node.embedded;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.lockstep.node.embedded.SiteCalls.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.Ack;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnRequest;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.NextConflictsRequest;
import io.lockstep.proto.share.NextConflictsResponse;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.SetLinks;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.share.Version;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls that need a real peer: {@code ack=sites}, and conflicts as they appear. */
@Tag("full")
class SharesAcrossSitesTest {
    private static final ByteString PREFIX = copyFromUtf8("carts/");
    private static final ByteString KEY = copyFromUtf8("carts/ada");

    private final EmbeddedCluster a = EmbeddedCluster.start(1);
    private final EmbeddedCluster b = EmbeddedCluster.start(1);

    @BeforeEach
    void share() {
        join(a, "a", b, "b");
        join(b, "b", a, "a");
    }

    @AfterEach
    void close() {
        a.close();
        b.close();
    }

    private static SharesGrpc.SharesBlockingStub shares(EmbeddedCluster site) {
        return SharesGrpc.newBlockingStub(site.channel(0)).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    private static void join(EmbeddedCluster site, String name, EmbeddedCluster peer, String peerName) {
        Join.Builder join = Join.newBuilder()
                .setSite(name)
                .setRule(ConflictRule.KEEP)
                .addPeers(Peer.newBuilder().setSite(peerName).addAllEndpoints(peer.endpoints()));
        shares(site)
                .change(ChangeShareRequest.newBuilder()
                        .setPrefix(PREFIX)
                        .setJoin(join)
                        .build());
    }

    private void cut(boolean cut) {
        shares(a)
                .change(ChangeShareRequest.newBuilder()
                        .setPrefix(PREFIX)
                        .setLinks(SetLinks.newBuilder().setCut(cut))
                        .build());
    }

    /** Repeats a write until no site is missing, as a client does. */
    private void confirmed(Function<KVGrpc.KVBlockingStub, ResponseHeader> write) {
        await().atMost(TIMEOUT.multipliedBy(3))
                .pollDelay(Duration.ZERO)
                .until(() -> write.apply(Calls.kv(a.channel(0))).getAckMissingSitesCount() == 0);
    }

    private static PutRequest.Builder put(String value) {
        return PutRequest.newBuilder().setKey(KEY).setValue(copyFromUtf8(value));
    }

    @Test
    void ackSites_putTxnAndDeletion_areAtThePeerWhenAcknowledged() {
        confirmed(kv -> kv.put(put("milk").setAck(Ack.ACK_SITES).build()).getHeader());
        assertThat(Calls.get(b.channel(0), "carts/ada")).isEqualTo("milk");

        confirmed(kv -> kv.txn(TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put("tea")))
                        .setAck(Ack.ACK_SITES)
                        .build())
                .getHeader());
        assertThat(Calls.get(b.channel(0), "carts/ada")).isEqualTo("tea");

        // The newest row of this site now comes from the peer, and is not sent back to it.
        Calls.put(b.channel(0), "carts/bob", "rice");
        await().atMost(TIMEOUT)
                .until(() -> !Calls.get(a.channel(0), "carts/bob").isEmpty());
        for (String key : List.of("carts/nobody", "carts/ada")) {
            confirmed(kv -> kv.deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(copyFromUtf8(key))
                            .setAck(Ack.ACK_SITES)
                            .build())
                    .getHeader());
        }
        assertThat(Calls.get(b.channel(0), "carts/ada")).isEmpty();
    }

    @Test
    void conflict_afterACut_reachesAListenerAndIsResolvedAtBothSites() {
        cut(true);
        Calls.put(a.channel(0), "carts/ada", "milk");
        Calls.put(b.channel(0), "carts/ada", "tea");
        NextConflictsRequest.Builder next = NextConflictsRequest.newBuilder().setKey(KEY);
        next.setCursor(shares(a).nextConflicts(next.build()).getCursor()).setWaitMillis(3_000);

        cut(false);
        NextConflictsResponse news = await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> shares(a).nextConflicts(next.build()), response -> response.getConflictsCount() > 0);

        List<Version> versions = news.getConflicts(0).getVersionsList();
        assertThat(versions).extracting(Version::getSite).containsExactlyInAnyOrder("a", "b");
        assertThat(shares(a)
                        .nextConflicts(next.setCursor(news.getCursor())
                                .setWaitMillis(0)
                                .build())
                        .getConflictsList())
                .isEmpty();
        ResolveRequest.Builder resolve = ResolveRequest.newBuilder().setKey(KEY).setValue(copyFromUtf8("both"));
        versions.forEach(
                each -> resolve.addReplacesBuilder().setOrigin(each.getOrigin()).setNumber(each.getNumber()));
        assertThat(shares(a).resolve(resolve.build()).getSucceeded()).isTrue();
        await().atMost(TIMEOUT).until(() -> Calls.get(b.channel(0), "carts/ada").equals("both"));
        assertThat(shares(b)
                        .conflicts(ConflictsRequest.newBuilder().setKey(KEY).build())
                        .getConflictsList())
                .isEmpty();
    }
}
