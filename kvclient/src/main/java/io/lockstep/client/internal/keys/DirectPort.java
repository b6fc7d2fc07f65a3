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
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.once.TtlPut;
import io.lockstep.client.internal.port.Port;
import io.lockstep.client.internal.port.Prefix;
import io.lockstep.client.internal.stream.WatchStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** The {@link Port} without decorators: it passes requests to the cluster with their keys unchanged. */
public record DirectPort(Caller caller) implements Port {
    @Override
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return caller.range(request);
    }

    @Override
    public void scan(RangeRequest request, Consumer<RangeResponse> chunks) {
        RangeScan.run(caller, caller::range, request, chunks);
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
    public CompletableFuture<TxnResponse> txn(Function<Prefix, TxnRequest> request) {
        return caller.txn(request.apply(Prefix.NONE));
    }

    @Override
    public WatchStream watch(WatchCreateRequest request, WatchListener listener) {
        return WatchStream.start(caller, request, listener);
    }

    @Override
    public Port with(Caller other) {
        return new DirectPort(other);
    }

    @Override
    public Prefix prefix() {
        return Prefix.NONE;
    }

    @Override
    public void saw(long revision) {}
}
