package io.lockstep.node.serve.expiry;

import com.google.protobuf.ByteString;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.proto.forward.KeepAlive;
import io.lockstep.proto.forward.RenewRequest;
import io.lockstep.proto.site.SiteRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.ObjLongConsumer;

/** One member's view of its cluster, which the test sets. */
final class FakeLeaseCluster implements LeaseCluster {
    RaftLeadership leadership = RaftLeadership.NONE;
    long heardNanos;
    long appliedIndex;
    boolean hasUnappliedEntries;
    Set<KeepAlive> denied = Set.of();
    SiteRecord site = SiteRecord.getDefaultInstance();
    BiFunction<Long, ByteString, CompletableFuture<ByteString>> peers = (member, request) -> new CompletableFuture<>();
    int calls;
    int reachableVoters = 2;
    boolean hasWaitingCrowd;
    long crowdWaitNanos;
    BiConsumer<String, ByteString> sentNotices = (kind, payload) -> {};
    final Map<String, ObjLongConsumer<ByteString>> receivers = new HashMap<>();

    @Override
    public boolean hasWaitingCrowd(long nowNanos) {
        return hasWaitingCrowd;
    }

    @Override
    public long crowdWaitNanos() {
        return crowdWaitNanos;
    }

    @Override
    public void notifyPeers(String kind, ByteString payload) {
        sentNotices.accept(kind, payload);
    }

    @Override
    public void onNotice(String kind, ObjLongConsumer<ByteString> receiver) {
        receivers.put(kind, receiver);
    }

    @Override
    public int reachableVoters() {
        return reachableVoters;
    }

    @Override
    public RaftLeadership heardLeadership() {
        return leadership;
    }

    @Override
    public LogProgress progress() {
        return new LogProgress(leadership, heardNanos, appliedIndex, hasUnappliedEntries);
    }

    @Override
    public CompletableFuture<?> catchUp(long deadlineNanos) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<ByteString> call(long memberId, String kind, ByteString request, Duration timeout) {
        calls++;
        return peers.apply(memberId, request);
    }

    @Override
    public RenewRequest renewRequest(List<KeepAlive> keepAlives) {
        return RenewRequest.newBuilder().addAllKeepAlives(keepAlives).build();
    }

    @Override
    public Set<KeepAlive> denied(RenewRequest request) {
        return denied;
    }

    @Override
    public SiteRecord site() {
        return site;
    }
}
