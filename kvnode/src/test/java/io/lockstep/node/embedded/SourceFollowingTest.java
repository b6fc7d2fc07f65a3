package io.lockstep.node.embedded;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.HashKVRequest;
import io.lockstep.api.HashKVResponse;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.proto.site.SourceLink;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster that follows another one has its revisions, whatever happens to members of either. */
@Tag("full")
class SourceFollowingTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static KVGrpc.KVBlockingStub kv(EmbeddedCluster site, int node) {
        return KVGrpc.newBlockingStub(site.channel(node)).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    private static HashKVResponse hash(EmbeddedCluster site, int node, long revision) {
        return MaintenanceGrpc.newBlockingStub(site.channel(node))
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .hashKV(HashKVRequest.newBuilder().setRevision(revision).build());
    }

    private static long newestRevision(EmbeddedCluster site, int node) {
        return hash(site, node, 0).getHeader().getRevision();
    }

    /** With their versions and revisions. */
    private static List<KeyValue> keysAt(EmbeddedCluster site, int node, long revision) {
        ByteString all = ByteString.copyFrom(new byte[1]);
        return kv(site, node)
                .range(RangeRequest.newBuilder()
                        .setKey(all)
                        .setRangeEnd(all)
                        .setRevision(revision)
                        .setSerializable(true)
                        .build())
                .getKvsList();
    }

    /** Every node of the standby has this revision and the content that the source had at it. */
    private static void awaitSame(EmbeddedCluster source, EmbeddedCluster standby, long revision) {
        int asked = source.awaitLeader();
        for (int node = 0; node < standby.size(); node++) {
            int member = node;
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> newestRevision(standby, member) >= revision);
            assertThat(keysAt(standby, node, revision)).isEqualTo(keysAt(source, asked, revision));
        }
    }

    @Test
    void standby_hasTheRevisionsTransactionsAndLeasesOfItsSource() {
        try (EmbeddedCluster a = EmbeddedCluster.start(1);
                EmbeddedCluster b = EmbeddedCluster.start(1)) {
            Calls.put(a.channel(0), "before", "1");
            SiteCalls.follow(b, a.endpoints(), false);
            long lease = LeaseGrpc.newBlockingStub(a.channel(0))
                    .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(77).build())
                    .getID();
            kv(a, 0).put(putRequest("leased", "1", lease));
            kv(a, 0).txn(TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestPut(putRequest("x", "1", 0)))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(putRequest("y", "1", 0)))
                    .build());
            kv(a, 0).deleteRange(DeleteRangeRequest.newBuilder()
                    .setKey(bytes("before"))
                    .build());
            long last = Calls.put(a.channel(0), "last", "1");

            awaitSame(a, b, last);
            assertThat(hash(b, 0, last).getHash()).isEqualTo(hash(a, 0, last).getHash());
            assertThat(LeaseGrpc.newBlockingStub(b.channel(0))
                            .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                                    .setID(lease)
                                    .setKeys(true)
                                    .build()))
                    .satisfies(found -> assertThat(found.getGrantedTTL()).isEqualTo(77))
                    .satisfies(found -> assertThat(found.getKeysList()).containsExactly(bytes("leased")));
            SourceLink link = SiteCalls.status(b).getLink();
            assertThat(link.getFollows()).isTrue();
            assertThat(link.getConnected()).isTrue();
            assertThat(link.getEtcd()).isFalse();
            assertThat(link.getProblem()).isEmpty();
            assertThat(link.getReceivedBytes()).isPositive();
        }
    }

    private static void compact(EmbeddedCluster site, long revision) {
        kv(site, site.awaitLeader())
                .compact(CompactionRequest.newBuilder().setRevision(revision).build());
    }

    private static long fill(EmbeddedCluster site, int keys, String value) {
        long revision = 0;
        for (int i = 0; i < keys; i++) {
            revision = Calls.put(site.channel(0), "k" + i, value);
        }
        return revision;
    }

    @Test
    void standby_thatWasAwayUntilTheSourceCompacted_copiesWhatChanged() {
        try (EmbeddedCluster a = EmbeddedCluster.start(1);
                EmbeddedCluster b = EmbeddedCluster.start(1)) {
            fill(a, 30, "x".repeat(100_000));
            SiteCalls.follow(b, a.endpoints(), false);
            awaitSame(a, b, Calls.put(a.channel(0), "k0", "1"));
            b.stop(0);

            Calls.put(a.channel(0), "k1", "2");
            kv(a, 0).deleteRange(
                            DeleteRangeRequest.newBuilder().setKey(bytes("k2")).build());
            long compacted = Calls.put(a.channel(0), "new", "1");
            compact(a, compacted);
            long last = Calls.put(a.channel(0), "k3", "2");
            b.restart(0);

            awaitSame(a, b, last);
            await().atMost(TIMEOUT).until(() -> SiteCalls.status(b).getLink().getCopies() == 1);
            assertThat(SiteCalls.status(b).getLink().getReceivedBytes()).isLessThan(300_000);
            awaitSame(a, b, Calls.put(a.channel(0), "after", "1"));
        }
    }

    @Test
    void standby_compactsItsHistoryAsTheSourceDoes() {
        try (EmbeddedCluster a = EmbeddedCluster.start(1);
                EmbeddedCluster b = EmbeddedCluster.start(1)) {
            SiteCalls.follow(b, a.endpoints(), false);
            long last = fill(a, 10, "1");
            awaitSame(a, b, last);
            compact(a, last - 2);
            b.restart(0); // a leader looks when it begins, then once a minute

            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> hash(b, 0, last).getCompactRevision() == last - 2);
            assertThat(hash(b, 0, last).getHash()).isEqualTo(hash(a, 0, last).getHash());
        }
    }

    @Test
    void siteWithKeysOfItsOwn_becomesACopyIfAPersonSaysSo() {
        try (EmbeddedCluster a = EmbeddedCluster.start(1);
                EmbeddedCluster b = EmbeddedCluster.start(1)) {
            Calls.put(b.channel(0), "k0", "foreign");
            Calls.put(b.channel(0), "foreign", "1");
            fill(a, 10, "1");
            SiteCalls.follow(b, a.endpoints(), true);
            awaitSame(a, b, Calls.put(a.channel(0), "last", "1"));
        }
    }

    @Test
    void sourceThatReplacedMostKeys_isCopiedWithoutAnOperator() {
        try (EmbeddedCluster a = EmbeddedCluster.start(1);
                EmbeddedCluster b = EmbeddedCluster.start(1)) {
            SiteCalls.follow(b, a.endpoints(), false);
            awaitSame(a, b, fill(a, 10, "1"));
            b.stop(0);
            kv(a, 0).deleteRange(DeleteRangeRequest.newBuilder()
                    .setKey(bytes("k"))
                    .setRangeEnd(bytes("k8"))
                    .build());
            compact(a, fill(a, 1, "2"));
            b.restart(0);

            awaitSame(a, b, Calls.put(a.channel(0), "last", "1"));
        }
    }

    @Test
    void standby_whoseLeadersAndWhoseSourcesLeadersDie_losesNothing() {
        try (EmbeddedCluster a = EmbeddedCluster.start(3);
                EmbeddedCluster b = EmbeddedCluster.start(3)) {
            SiteCalls.follow(b, a.endpoints(), false);
            for (int round = 0; round < 4; round++) {
                EmbeddedCluster hit = round % 2 == 0 ? b : a;
                int killed = hit.awaitLeader();
                for (int i = 0; i < 50; i++) {
                    Calls.put(a.channel(a.awaitLeader()), "k" + i, "before " + round);
                }
                hit.kill(killed);
                int asked = a.awaitLeader();
                for (int i = 0; i < 50; i++) {
                    Calls.put(a.channel(asked), "k" + i, "after " + round);
                }
                hit.restart(killed);
                hit.awaitReady(TIMEOUT);
            }
            awaitSame(a, b, Calls.put(a.channel(a.awaitLeader()), "last", "1"));
        }
    }
}
