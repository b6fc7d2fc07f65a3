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
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.port.Port;
import io.lockstep.client.internal.port.Prefix;
import io.lockstep.client.internal.stream.WatchStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** A view of another {@link Port} that contains only the keys with a prefix, and hides that prefix. */
public final class PrefixedPort implements Port {
    private final Port inner;
    private final Prefix own;

    private PrefixedPort(Port inner, Prefix own) {
        this.inner = inner;
        this.own = own;
    }

    public static Port of(Port inner, Prefix prefix) {
        return prefix.bytes().isEmpty() ? inner : new PrefixedPort(inner, prefix);
    }

    @Override
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return Futures.map(inner.range(own.added(request)), own::removed);
    }

    @Override
    public void scan(RangeRequest request, Consumer<RangeResponse> chunks) {
        inner.scan(own.added(request), chunk -> chunks.accept(own.removed(chunk)));
    }

    @Override
    public CompletableFuture<PutResponse> put(PutRequest request) {
        return inner.put(own.added(request));
    }

    @Override
    public CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request) {
        return inner.delete(own.added(request));
    }

    @Override
    public CompletableFuture<TxnResponse> txn(Function<Prefix, TxnRequest> request) {
        return Futures.map(inner.txn(before -> request.apply(before.then(own))), own::removed);
    }

    @Override
    public WatchStream watch(WatchCreateRequest request, WatchListener listener) {
        return inner.watch(own.added(request), new WatchListener() {
            @Override
            public void onAnswer(WatchResponse answer) {
                listener.onAnswer(own.removed(answer));
            }

            @Override
            public void onCompacted(WatchResponse answer) {
                listener.onCompacted(answer);
            }

            @Override
            public void onRefused(String reason) {
                listener.onRefused(reason);
            }
        });
    }

    @Override
    public Port with(Caller other) {
        return new PrefixedPort(inner.with(other), own);
    }

    @Override
    public Prefix prefix() {
        return inner.prefix().then(own);
    }

    @Override
    public void saw(long revision) {
        inner.saw(revision);
    }
}
