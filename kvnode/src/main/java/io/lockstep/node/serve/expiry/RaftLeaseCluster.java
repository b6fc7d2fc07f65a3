package io.lockstep.node.serve.expiry;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.admission.ConnectingClients;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.raft.group.RaftGroup;
import io.lockstep.node.serve.members.LocalMember;
import io.lockstep.node.state.auth.RenewalAuthorizer;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.forward.KeepAlive;
import io.lockstep.proto.forward.RenewRequest;
import io.lockstep.proto.site.SiteRecord;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/** Connects the renewal and the ages of leases with the Raft group and the replicated state. */
public record RaftLeaseCluster(
        LocalMember member, BooleanSupplier isFenced, ConnectingClients connecting, LongSupplier openConnections)
        implements LeaseCluster {
    @Override
    public RaftLeadership heardLeadership() {
        return member.group().heardLeadership();
    }

    /** A fenced site refuses renewals, although its log works. */
    @Override
    public LogProgress progress() {
        RaftGroup group = member.group();
        return isFenced.getAsBoolean()
                ? LogProgress.NONE
                : new LogProgress(
                        group.leadership(),
                        group.heardNanos(),
                        member.state().appliedIndex(),
                        group.hasUnappliedEntries());
    }

    @Override
    public int reachableVoters() {
        return member.group().latencies().reachableVoters();
    }

    @Override
    public boolean hasWaitingCrowd(long nowNanos) {
        connecting.onOpenConnections(openConnections.getAsLong(), nowNanos);
        return connecting.isCrowd(nowNanos);
    }

    @Override
    public long crowdWaitNanos() {
        return connecting.longestWaitNanos();
    }

    @Override
    public void notifyPeers(String kind, ByteString payload) {
        member.members().stream()
                .filter(peer -> peer.getMemberId() != member.id())
                .forEach(peer -> member.messenger().notify(peer.getMemberId(), kind, payload));
    }

    @Override
    public void onNotice(String kind, ObjLongConsumer<ByteString> receiver) {
        member.messenger().handle(kind, (from, payload) -> {
            receiver.accept(payload, System.nanoTime());
            return CompletableFuture.completedFuture(ByteString.EMPTY);
        });
    }

    @Override
    public CompletableFuture<?> catchUp(long deadlineNanos) {
        return member.gate().awaitCluster(deadlineNanos);
    }

    @Override
    public CompletableFuture<ByteString> call(long memberId, String kind, ByteString request, Duration timeout) {
        return member.messenger().call(memberId, kind, request, timeout);
    }

    @Override
    public RenewRequest renewRequest(List<KeepAlive> keepAlives) {
        try (ReadView view = member.view()) {
            return authorizer(view).request(keepAlives);
        }
    }

    @Override
    public Set<KeepAlive> denied(RenewRequest request) {
        try (ReadView view = member.view()) {
            return authorizer(view).denied(request);
        }
    }

    private static RenewalAuthorizer authorizer(ReadView view) {
        return new RenewalAuthorizer(
                view.permissions(), (lease, from) -> view.leases(table -> table.nextKey(lease, from)));
    }

    @Override
    public SiteRecord site() {
        return member.state().site();
    }
}
