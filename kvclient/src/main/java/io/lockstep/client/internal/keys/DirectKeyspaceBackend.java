package io.lockstep.client.internal.keys;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.client.WatchListener;
import io.lockstep.client.internal.backend.KeyPrefix;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.once.TtlPut;
import io.lockstep.client.internal.stream.ResumableWatch;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** The {@link KeyspaceBackend} without decorators: it passes requests to the cluster with their keys unchanged. */
public record DirectKeyspaceBackend(RpcCaller caller) implements KeyspaceBackend {
    @Override
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return caller.range(request);
    }

    @Override
    public void scan(RangeRequest request, Consumer<RangeResponse> chunks) {
        ChunkedRangeScan.run(caller, caller::range, request, chunks);
    }

    @Override
    public CompletableFuture<PutResponse> put(PutRequest request) {
        return TtlPut.send(caller, request);
    }

    @Override
    public CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request) {
        return caller.delete(request);
    }

    @Override
    public CompletableFuture<TxnResponse> txn(Function<KeyPrefix, TxnRequest> request) {
        return caller.txn(request.apply(KeyPrefix.NONE));
    }

    @Override
    public ResumableWatch watch(WatchCreateRequest request, WatchListener listener) {
        return ResumableWatch.start(caller, request, listener);
    }

    @Override
    public KeyspaceBackend with(RpcCaller other) {
        return new DirectKeyspaceBackend(other);
    }

    @Override
    public KeyPrefix prefix() {
        return KeyPrefix.NONE;
    }

    @Override
    public void observeRevision(long revision) {}
}
