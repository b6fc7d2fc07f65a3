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
import io.lockstep.api.WatchResponse;
import io.lockstep.client.WatchListener;
import io.lockstep.client.internal.backend.KeyPrefix;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.stream.ResumableWatch;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** A view of another {@link KeyspaceBackend} that contains only the keys with a prefix, and hides that prefix. */
public final class PrefixedKeyspaceBackend implements KeyspaceBackend {
    private final KeyspaceBackend inner;
    private final KeyPrefix own;

    private PrefixedKeyspaceBackend(KeyspaceBackend inner, KeyPrefix own) {
        this.inner = inner;
        this.own = own;
    }

    public static KeyspaceBackend of(KeyspaceBackend inner, KeyPrefix prefix) {
        return prefix.bytes().isEmpty() ? inner : new PrefixedKeyspaceBackend(inner, prefix);
    }

    @Override
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return Futures.map(inner.range(own.addTo(request)), own::removeFrom);
    }

    @Override
    public void scan(RangeRequest request, Consumer<RangeResponse> chunks) {
        inner.scan(own.addTo(request), chunk -> chunks.accept(own.removeFrom(chunk)));
    }

    @Override
    public CompletableFuture<PutResponse> put(PutRequest request) {
        return inner.put(own.addTo(request));
    }

    @Override
    public CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request) {
        return inner.delete(own.addTo(request));
    }

    @Override
    public CompletableFuture<TxnResponse> txn(Function<KeyPrefix, TxnRequest> request) {
        return Futures.map(inner.txn(before -> request.apply(before.then(own))), own::removeFrom);
    }

    @Override
    public ResumableWatch watch(WatchCreateRequest request, WatchListener listener) {
        return inner.watch(own.addTo(request), new WatchListener() {
            @Override
            public void onAnswer(WatchResponse response) {
                listener.onAnswer(own.removeFrom(response));
            }

            @Override
            public void onCompacted(WatchResponse response) {
                listener.onCompacted(response);
            }

            @Override
            public void onRefused(String reason) {
                listener.onRefused(reason);
            }
        });
    }

    @Override
    public KeyspaceBackend with(RpcCaller other) {
        return new PrefixedKeyspaceBackend(inner.with(other), own);
    }

    @Override
    public KeyPrefix prefix() {
        return inner.prefix().then(own);
    }

    @Override
    public void observeRevision(long revision) {
        inner.observeRevision(revision);
    }
}
