package io.lockstep.node.rpc.kv;

import static io.lockstep.node.rpc.AccessRule.KEYS;
import static io.lockstep.node.rpc.AccessRule.USER;
import static io.lockstep.node.rpc.JsonPaths.json;

import io.lockstep.api.Ack;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseLeasesRequest;
import io.lockstep.api.LeaseLeasesResponse;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.LeaseRevokeResponse;
import io.lockstep.api.LeaseStatus;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.rpc.LeaseRenewer;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.state.lease.Lease;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.site.SiteRecord;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Serves etcd's Lease service: grants, revokes, renews and lists leases, and reports their remaining time. */
public final class LeaseService {
    private final WriteCommandFactory commands;
    private final AckLevelWriter writes;
    private final ReadExecutor reads;
    private final LeaseRenewer leases;
    private final ResponseHeaderFactory headers;
    private final NodeServices services;
    private final Authorization authorization;

    public LeaseService(
            WriteCommandFactory commands,
            AckLevelWriter writes,
            ReadExecutor reads,
            ResponseHeaderFactory headers,
            Authorization authorization,
            NodeServices services) {
        this.commands = commands;
        this.writes = writes;
        this.reads = reads;
        this.leases = services.leases();
        this.headers = headers;
        this.services = services;
        this.authorization = authorization;
    }

    public List<RpcDefinition> rpcs() {
        return List.of(
                new UnaryRpc<>(LeaseGrpc.getLeaseGrantMethod(), USER, json("lease/grant"), this::grant),
                new UnaryRpc<>(
                        LeaseGrpc.getLeaseRevokeMethod(), KEYS, json("lease/revoke", "kv/lease/revoke"), this::revoke),
                new UnaryRpc<>(
                        LeaseGrpc.getLeaseTimeToLiveMethod(),
                        KEYS,
                        json("lease/timetolive", "kv/lease/timetolive"),
                        this::timeToLive),
                new UnaryRpc<>(
                        LeaseGrpc.getLeaseLeasesMethod(), KEYS, json("lease/leases", "kv/lease/leases"), this::leases),
                new StreamRpc<>(
                        LeaseGrpc.getLeaseKeepAliveMethod(),
                        KEYS,
                        json("lease/keepalive"),
                        LeaseKeepAliveStream.MAX_OPEN,
                        call -> new LeaseKeepAliveStream(call, services, headers, authorization)));
    }

    /** Grants a lease with a random id, and returns that id. */
    public CompletableFuture<Long> grantAny(long ttlSeconds, RpcCall call) {
        return grant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build(), call)
                .thenApply(LeaseGrantResponse::getID);
    }

    private CompletableFuture<LeaseGrantResponse> grant(LeaseGrantRequest request, RpcCall call) {
        return writes.submit(commands.grant(request, call), Ack.ACK_QUORUM, call)
                .thenApply(done -> done.responseOr(LeaseGrantResponse.getDefaultInstance()).toBuilder()
                        .setHeader(done.header())
                        .build());
    }

    /** Returns a random lease id. It is positive, as in etcd, because some clients print ids as signed numbers. */
    static long anyId() {
        return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    }

    private CompletableFuture<LeaseRevokeResponse> revoke(LeaseRevokeRequest request, RpcCall call) {
        return writes.submit(Command.newBuilder().setLeaseRevoke(request), Ack.ACK_QUORUM, call)
                .thenApply(done -> done.responseOr(LeaseRevokeResponse.getDefaultInstance()).toBuilder()
                        .setHeader(done.header())
                        .build());
    }

    private CompletableFuture<LeaseTimeToLiveResponse> timeToLive(LeaseTimeToLiveRequest request, RpcCall call) {
        ReadExecutor.Cost cost = request.getKeys() ? ReadExecutor.Cost.SCAN : ReadExecutor.Cost.POINT;
        if (request.getMinRevision() > 0) {
            return reads.read(
                    call,
                    ReadConsistency.atLeast(request.getMinRevision()),
                    cost,
                    (view, header) -> timeToLive(request, view, header));
        }
        // Read only this cluster's state, without asking the source. During a switch, the new leading site sends this
        // request to the old one, whose source is now the caller itself.
        return reads.ofCluster(call, cost, (view, header) -> timeToLive(request, view, header));
    }

    private LeaseTimeToLiveResponse timeToLive(LeaseTimeToLiveRequest request, ReadView view, ResponseHeader header) {
        LeaseTimeToLiveResponse.Builder response =
                LeaseTimeToLiveResponse.newBuilder().setHeader(header).setID(request.getID());
        Optional<Lease> lease = view.leases(table -> table.find(request.getID()));
        if (lease.isEmpty()) {
            // At a standby, fail instead of reporting the lease as missing. A standby knows only leases with keys, so
            // this lease may exist at the source.
            SiteRefusal.requireLeading(view.site());
            return response.setTTL(-1).build();
        }
        long ttl = lease.get().ttlSeconds();
        long remainingNanos = leases.remainingNanos(request.getID()).orElse(0);
        // Leases never expire at a standby, and each restarts with its full TTL if this site takes over.
        boolean leads = view.site().getRole() == SiteRecord.Role.LEADS;
        response.setGrantedTTL(ttl).setTTL(leads ? TimeUnit.NANOSECONDS.toSeconds(remainingNanos) : ttl);
        if (request.getKeys()) {
            response.addAllKeys(view.leases(table -> table.keys(request.getID())));
        }
        return response.build();
    }

    private CompletableFuture<LeaseLeasesResponse> leases(LeaseLeasesRequest request, RpcCall call) {
        return reads.linearizable(call, ReadExecutor.Cost.SCAN, this::leases);
    }

    /** Lists the leases in the order in which they expire. */
    private LeaseLeasesResponse leases(ReadView view, ResponseHeader header) {
        List<Long> granted =
                view.leases(table -> table.all()).stream().map(Lease::id).toList();
        LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder().setHeader(header);
        leases.byEnd(granted)
                .forEach(id -> response.addLeases(LeaseStatus.newBuilder().setID(id)));
        return response.build();
    }
}
