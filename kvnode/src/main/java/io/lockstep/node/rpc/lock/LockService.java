package io.lockstep.node.rpc.lock;

import static io.lockstep.node.rpc.AccessRule.KEYS;
import static io.lockstep.node.rpc.JsonPaths.json;

import com.google.protobuf.ByteString;
import io.lockstep.api.lock.LockGrpc;
import io.lockstep.api.lock.LockRequest;
import io.lockstep.api.lock.LockResponse;
import io.lockstep.api.lock.UnlockRequest;
import io.lockstep.api.lock.UnlockResponse;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.UnaryRpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Serves distributed locks, built on {@link LockWaitQueue}. A Lock call may take as long as its client waits. */
public final class LockService {
    private final LockWaitQueue queues;

    public LockService(LockWaitQueue queues) {
        this.queues = queues;
    }

    public List<RpcDefinition> rpcs() {
        return List.of(
                new UnaryRpc<>(
                        LockGrpc.getLockMethod(),
                        KEYS,
                        json("lock/lock"),
                        (request, call) -> queues.admit(call, () -> lock(request, call))),
                new UnaryRpc<>(LockGrpc.getUnlockMethod(), KEYS, json("lock/unlock"), this::unlock));
    }

    private CompletableFuture<LockResponse> lock(LockRequest request, RpcCall call) {
        return queues.lease(request.getLease(), call)
                .thenCompose(lease -> queues.enqueue(request.getName(), ByteString.EMPTY, lease, call))
                .thenCompose(place -> queues.awaitTurn(place, call)
                        .thenApply(header -> LockResponse.newBuilder()
                                .setHeader(header)
                                .setKey(place.key())
                                .build()));
    }

    private CompletableFuture<UnlockResponse> unlock(UnlockRequest request, RpcCall call) {
        return queues.delete(request.getKey(), call)
                .thenApply(done ->
                        UnlockResponse.newBuilder().setHeader(done.header()).build());
    }
}
