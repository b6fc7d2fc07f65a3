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
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.serve.expiry.LeaseClock;
import io.lockstep.proto.batch.TtlLeaseIds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Serves etcd's Lease service: grants, revokes, renews and lists leases, and reports their remaining time. */
public final class LeaseService {
    private final WriteCommandFactory commands;
    private final AckLevelWriter writes;
    private final ReadExecutor reads;
    private final LeaseClock leases;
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
                        this::timeToLive,
                        true),
                new UnaryRpc<>(
                        LeaseGrpc.getLeaseLeasesMethod(),
                        KEYS,
                        json("lease/leases", "kv/lease/leases"),
                        this::leases,
                        true),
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
        long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        return TtlLeaseIds.contains(id) ? id >>> 1 : id;
    }

    private CompletableFuture<LeaseRevokeResponse> revoke(LeaseRevokeRequest request, RpcCall call) {
        return writes.submit(commands.revoke(request), Ack.ACK_QUORUM, call)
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
                    new LeaseTimeToLiveRead(request, leases));
        }
        // Read only this cluster's state, without asking the source. During a switch, the new leading site sends this
        // request to the old one, whose source is now the caller itself.
        return reads.ofCluster(call, cost, new LeaseTimeToLiveRead(request, leases));
    }

    /**
     * etcd lists the leases that the member knows, so {@code etcdctl lease list} has no timeout, and would repeat the
     * call for minutes without a leader, or at a standby without its source. Only its library gets such a list, since other callers rely on a complete one.
     */
    private CompletableFuture<LeaseLeasesResponse> leases(LeaseLeasesRequest request, RpcCall call) {
        LeaseListRead list = new LeaseListRead(leases);
        return reads.linearizable(call, ReadExecutor.Cost.SCAN, list).exceptionallyCompose(failure -> {
            boolean unavailable = KvException.causeOf(failure) instanceof KvException.Failed failed
                    && failed.error().code() == KvError.Code.UNAVAILABLE;
            return unavailable && call.caller().isEtcdsGoClient()
                    ? reads.local(call, ReadExecutor.Cost.SCAN, list)
                    : CompletableFuture.failedFuture(failure);
        });
    }
}
