package io.lockstep.node.site.share;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.ConflictsRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Leave;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.SetLinks;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareStatus;
import io.lockstep.proto.share.ShareStatusRequest;
import io.lockstep.proto.share.SharesGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.awaitility.core.ConditionFactory;

/**
 * One site of a test, and the one prefix that the test shares there. Keys are given without the prefix.
 *
 * @param endpoints where the other sites reach this one
 */
record TestSite(String name, Channel channel, List<String> endpoints, String prefix) {
    static TestSite of(String name, EmbeddedCluster cluster, String prefix) {
        return new TestSite(name, cluster.channel(0), cluster.endpoints(), prefix);
    }

    TestSite at(List<String> otherEndpoints) {
        return new TestSite(name, channel, otherEndpoints, prefix);
    }

    TestSite through(Channel otherChannel) {
        return new TestSite(name, otherChannel, endpoints, prefix);
    }

    static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(25))
                .ignoreException(StatusRuntimeException.class);
    }

    static void connect(TestSite... sites) {
        for (TestSite site : sites) {
            site.join(ConflictRule.KEEP, Join.Keys.MERGE, sites);
        }
    }

    ByteString key(String key) {
        return ByteString.copyFromUtf8(prefix + key);
    }

    private ByteString rangeEnd() {
        return key("~");
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    SharesGrpc.SharesBlockingStub shares() {
        return SharesGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    private void change(ChangeShareRequest.Builder change) {
        shares().change(change.setPrefix(key("")).build());
    }

    /** @param all may include this site */
    void join(ConflictRule rule, Join.Keys keys, TestSite... all) {
        join(Join.newBuilder().setRule(rule).setKeys(keys), all);
    }

    void join(Join.Builder terms, TestSite... all) {
        Join.Builder join = terms.clone().setSite(name);
        for (TestSite other : all) {
            if (!other.name.equals(name)) {
                join.addPeers(Peer.newBuilder().setSite(other.name).addAllEndpoints(other.endpoints));
            }
        }
        change(ChangeShareRequest.newBuilder().setJoin(join));
    }

    /** Stops sharing the prefix, if the site shares it, and waits until its rows are gone. */
    void leave() {
        if (!all().isEmpty()) {
            change(ChangeShareRequest.newBuilder().setLeave(Leave.newBuilder().setForce(true)));
        }
        soon().until(() -> all().isEmpty());
    }

    void setCut(boolean cut) {
        change(ChangeShareRequest.newBuilder().setLinks(SetLinks.newBuilder().setCut(cut)));
    }

    void put(String key, String value) {
        kv().put(putRequest(key(key), ByteString.copyFromUtf8(value)));
    }

    void delete(String key) {
        kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(key(key)).build());
    }

    Map<String, String> keys() {
        Map<String, String> keys = new TreeMap<>();
        kv().range(RangeRequest.newBuilder()
                        .setKey(key(""))
                        .setRangeEnd(rangeEnd())
                        .build())
                .getKvsList()
                .forEach(kv -> keys.put(
                        kv.getKey().toStringUtf8().substring(prefix.length()),
                        kv.getValue().toStringUtf8()));
        return keys;
    }

    void awaitKeys(Map<String, String> expected) {
        soon().untilAsserted(() -> assertThat(keys()).as("keys at " + name).isEqualTo(expected));
    }

    List<Conflict> conflicts() {
        return shares().conflicts(ConflictsRequest.newBuilder()
                        .setKey(key(""))
                        .setRangeEnd(rangeEnd())
                        .build())
                .getConflictsList();
    }

    private List<ShareStatus> all() {
        return shares().status(ShareStatusRequest.getDefaultInstance()).getSharesList().stream()
                .filter(status -> status.getShare().getPrefix().equals(key("")))
                .toList();
    }

    Share share() {
        return all().get(0).getShare();
    }

    /** Returns the link to the site's first peer. */
    PeerLink link() {
        return all().get(0).getLinks(0);
    }

    PeerLink awaitLink(Predicate<PeerLink> condition) {
        return soon().until(this::link, condition);
    }

    /** Waits until the link works, and has proven that this site has all that its peer had before this call. */
    void awaitCaughtUp() {
        long sinceNanos = System.nanoTime();
        soon().until(() -> {
            long passedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
            PeerLink link = link();
            return link.getConnected()
                    && link.getProblem().isEmpty()
                    && link.hasBehindMillis()
                    && link.getBehindMillis() < passedMillis;
        });
    }

    /** Returns the revision and the index of the log. */
    List<Long> progress() {
        StatusResponse status = maintenance().status(StatusRequest.getDefaultInstance());
        return List.of(status.getHeader().getRevision(), status.getRaftIndex());
    }
}
