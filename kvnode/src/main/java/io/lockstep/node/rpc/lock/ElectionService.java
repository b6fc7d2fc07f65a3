package io.lockstep.node.rpc.lock;

import static io.lockstep.node.rpc.AccessRule.KEYS;
import static io.lockstep.node.rpc.JsonPaths.json;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.election.CampaignRequest;
import io.lockstep.api.election.CampaignResponse;
import io.lockstep.api.election.ElectionGrpc;
import io.lockstep.api.election.LeaderKey;
import io.lockstep.api.election.LeaderRequest;
import io.lockstep.api.election.LeaderResponse;
import io.lockstep.api.election.ProclaimRequest;
import io.lockstep.api.election.ProclaimResponse;
import io.lockstep.api.election.ResignRequest;
import io.lockstep.api.election.ResignResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.kv.ResponseHeaderFactory;
import io.lockstep.node.serve.watch.WatchHub;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Serves leader elections for applications, built on {@link LockWaitQueue}. A campaign may take as long as its client waits.
 */
public final class ElectionService {
    private final LockWaitQueue queues;
    private final ElectionObservations observations;
    private final Authorization authorization;

    public ElectionService(
            LockWaitQueue queues, WatchHub watches, ResponseHeaderFactory headers, Authorization authorization) {
        this.queues = queues;
        this.observations = new ElectionObservations(queues, watches, headers);
        this.authorization = authorization;
    }

    public List<RpcDefinition> rpcs() {
        return List.of(
                new UnaryRpc<>(ElectionGrpc.getCampaignMethod(), KEYS, json("election/campaign"), this::campaign),
                new UnaryRpc<>(ElectionGrpc.getProclaimMethod(), KEYS, json("election/proclaim"), this::proclaim),
                new UnaryRpc<>(ElectionGrpc.getLeaderMethod(), KEYS, json("election/leader"), this::leader),
                new UnaryRpc<>(ElectionGrpc.getResignMethod(), KEYS, json("election/resign"), this::resign),
                new StreamRpc<>(
                        ElectionGrpc.getObserveMethod(),
                        KEYS,
                        json("election/observe"),
                        1,
                        call -> new ElectionObserveStream(call, queues, observations, authorization)));
    }

    private CompletableFuture<CampaignResponse> campaign(CampaignRequest request, RpcCall call) {
        return queues.admit(
                call,
                () -> queues.lease(request.getLease(), call).thenCompose(lease -> campaign(request, lease, call)));
    }

    private CompletableFuture<CampaignResponse> campaign(CampaignRequest request, long lease, RpcCall call) {
        return queues.enqueue(request.getName(), request.getValue(), lease, call)
                .thenCompose(place -> queues.awaitTurn(place, call)
                        .thenApply(turn -> CampaignResponse.newBuilder()
                                .setHeader(place.header())
                                .setLeader(LeaderKey.newBuilder()
                                        .setName(request.getName())
                                        .setKey(place.key())
                                        .setRev(place.created())
                                        .setLease(lease))
                                .build()));
    }

    private CompletableFuture<ProclaimResponse> proclaim(ProclaimRequest request, RpcCall call) {
        requireLeader(request.hasLeader());
        return proclaim(request.getLeader(), request.getValue(), call)
                .thenApply(done -> ProclaimResponse.newBuilder()
                        .setHeader(done.getHeader())
                        .build());
    }

    private static void requireLeader(boolean given) {
        if (!given) {
            throw new KvException.Rejected(KvError.LEADER_KEY_MISSING);
        }
    }

    private CompletableFuture<TxnResponse> proclaim(LeaderKey leader, ByteString value, RpcCall call) {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(leader.getKey()).setValue(value);
        // If the request names no lease, the key keeps its lease. Without a lease the leadership would never expire.
        boolean known = leader.getLease() != 0;
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(LockWaitQueue.created(leader.getKey(), leader.getRev()))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(known ? put.setLease(leader.getLease()) : put.setIgnoreLease(true)));
        return queues.txn(txn, call).thenApply(done -> {
            if (!done.getSucceeded()) {
                throw new KvException.Rejected(KvError.NOT_ELECTED);
            }
            return done;
        });
    }

    private CompletableFuture<LeaderResponse> leader(LeaderRequest request, RpcCall call) {
        return queues.readKey(LockWaitQueue.oldest(LockWaitQueue.prefix(request.getName())), call)
                .thenApply(keyLookup -> LeaderResponse.newBuilder()
                        .setHeader(keyLookup.header())
                        .setKv(keyLookup.found().orElseThrow(() -> new KvException.Rejected(KvError.NOBODY_ELECTED)))
                        .build());
    }

    private CompletableFuture<ResignResponse> resign(ResignRequest request, RpcCall call) {
        requireLeader(request.hasLeader());
        LeaderKey leader = request.getLeader();
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addCompare(LockWaitQueue.created(leader.getKey(), leader.getRev()))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(leader.getKey())));
        return queues.txn(txn, call)
                .thenApply(done ->
                        ResignResponse.newBuilder().setHeader(done.getHeader()).build());
    }
}
