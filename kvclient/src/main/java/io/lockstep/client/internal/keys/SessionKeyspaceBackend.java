package io.lockstep.client.internal.keys;

import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Session;
import io.lockstep.client.Session.Token;
import io.lockstep.client.WatchListener;
import io.lockstep.client.internal.backend.KeyPrefix;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.stream.ResumableWatch;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/** Records the revision of each response, and makes later reads wait for it. See {@link Session} for the guarantees. */
public final class SessionKeyspaceBackend implements KeyspaceBackend {
    private final RpcCaller caller;
    private final KeyspaceBackend inner;

    /** Written by the event loop and by the user's threads. */
    private final AtomicReference<Token> seen;

    public SessionKeyspaceBackend(RpcCaller caller) {
        this(caller, new AtomicReference<>(new Token(0, 0)));
    }

    private SessionKeyspaceBackend(RpcCaller caller, AtomicReference<Token> seen) {
        this.seen = seen;
        this.caller = caller;
        this.inner = new DirectKeyspaceBackend(caller);
    }

    public Token token() {
        return Objects.requireNonNull(seen.get());
    }

    public void follow(Token other) {
        boolean sameRevisions = caller.balancer().knowsStandbys();
        seen.accumulateAndGet(other, (mine, theirs) -> {
            boolean comparable = sameRevisions || mine.clusterId() == theirs.clusterId();
            boolean newer = comparable && mine.revision() >= theirs.revision();
            return newer || theirs.revision() == 0 ? mine : theirs;
        });
    }

    @Override
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        Token now = token();
        CompletableFuture<RangeResponse> response = range(request, now);
        return Futures.cancelling(
                response, response.exceptionallyCompose(failure -> afterRestore(request, now, failure)));
    }

    @Override
    public void scan(RangeRequest request, Consumer<RangeResponse> chunks) {
        ChunkedRangeScan.run(caller, this::range, request, chunks);
    }

    @Override
    public CompletableFuture<PutResponse> put(PutRequest request) {
        if (request.getAck() == io.lockstep.api.Ack.ACK_ACCEPTED) {
            throw new IllegalArgumentException(
                    "a session reads its own writes, and Ack.ACCEPTED may lose them: use QUORUM or ALL");
        }
        return noted(inner.put(request), PutResponse::getHeader);
    }

    @Override
    public CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request) {
        return noted(inner.delete(request), DeleteRangeResponse::getHeader);
    }

    @Override
    public CompletableFuture<TxnResponse> txn(Function<KeyPrefix, TxnRequest> request) {
        return noted(inner.txn(prefix -> bound(request.apply(prefix))), TxnResponse::getHeader);
    }

    @Override
    public ResumableWatch watch(WatchCreateRequest request, WatchListener listener) {
        return inner.watch(request, listener);
    }

    @Override
    public KeyspaceBackend with(RpcCaller other) {
        return new SessionKeyspaceBackend(other, seen);
    }

    @Override
    public KeyPrefix prefix() {
        return inner.prefix();
    }

    @Override
    public void observeRevision(long revision) {
        follow(new Token(token().clusterId(), revision));
    }

    private CompletableFuture<RangeResponse> range(RangeRequest request, Token bound) {
        long revision = Math.max(request.getMinRevision(), bound.revision());
        return noted(inner.range(request.toBuilder().setMinRevision(revision).build()), RangeResponse::getHeader);
    }

    /**
     * Handles a read that failed because the cluster has not reached the session's revision. If the cluster id has
     * changed, as after a restore, the session starts over. Otherwise the cluster has lost data, and the read fails.
     */
    private CompletableFuture<RangeResponse> afterRestore(RangeRequest request, Token bound, Throwable failure) {
        boolean ahead = Futures.cause(failure) instanceof DefiniteFailure refused
                && String.valueOf(refused.getMessage()).contains("required revision is a future revision");
        if (!ahead || bound.revision() == 0) {
            return CompletableFuture.failedFuture(failure);
        }
        RangeRequest count = RangeRequest.newBuilder()
                .setKey(request.getKey())
                .setCountOnly(true)
                .build();
        return inner.range(count).thenCompose(asked -> {
            if (asked.getHeader().getClusterId() == bound.clusterId()) {
                return CompletableFuture.failedFuture(failure);
            }
            seen.updateAndGet(token -> joined(token, asked.getHeader()));
            return range(request, token());
        });
    }

    /** Adds the session's revision to a transaction, if a lagging member may answer that transaction. */
    private TxnRequest bound(TxnRequest request) {
        boolean near = request.hasMaxStalenessMillis() || request.getMinRevision() > 0;
        long revision = Math.max(request.getMinRevision(), near ? token().revision() : 0);
        return request.toBuilder().setMinRevision(revision).build();
    }

    private <A> CompletableFuture<A> noted(CompletableFuture<A> call, Function<A, ResponseHeader> header) {
        return Futures.map(call, response -> {
            note(header.apply(response));
            return response;
        });
    }

    private void note(ResponseHeader header) {
        boolean sameRevisions = caller.balancer().knowsStandbys();
        seen.updateAndGet(
                token -> sameRevisions && token.revision() > header.getRevision() ? token : joined(token, header));
    }

    private static Token joined(Token token, ResponseHeader header) {
        boolean same = token.clusterId() == header.getClusterId();
        return same && token.revision() >= header.getRevision()
                ? token
                : new Token(header.getClusterId(), header.getRevision());
    }
}
