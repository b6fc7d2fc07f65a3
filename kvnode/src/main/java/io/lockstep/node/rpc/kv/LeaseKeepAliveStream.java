package io.lockstep.node.rpc.kv;

import io.lockstep.api.LeaseKeepAliveRequest;
import io.lockstep.api.LeaseKeepAliveResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.node.NodeServices;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One stream of keep-alives. Each is answered once its renewal is applied. So a response with a TTL proves that the
 * lease existed at that point of the log, and a lease that was revoked earlier gets the TTL 0 (etcd #20616). A failed
 * renewal, for example after the loss of the leader, ends the stream; the client can safely repeat it.
 *
 * <p>Requests arrive on the stream's event loop, and renewals complete on any thread.
 */
final class LeaseKeepAliveStream implements StreamListener<LeaseKeepAliveRequest> {
    /** How many renewals of one stream may be in flight. Clients send those of all their leases at once. */
    static final int MAX_OPEN = 4_096;

    private final StreamCall<LeaseKeepAliveResponse> call;
    private final NodeServices services;
    private final ResponseHeaderFactory headers;
    private final Authorization authorization;
    /**
     * The number of renewals in flight. Guarded by this, as is {@code halfClosed}: together they decide when the stream
     * ends.
     */
    private int open;

    private boolean halfClosed;

    /** Completes once the latest request is answered. Used only by the stream's event loop. */
    private CompletableFuture<?> previous = CompletableFuture.completedFuture(null);

    LeaseKeepAliveStream(
            StreamCall<LeaseKeepAliveResponse> call,
            NodeServices services,
            ResponseHeaderFactory headers,
            Authorization authorization) {
        this.call = call;
        this.services = services;
        this.headers = headers;
        this.authorization = authorization;
    }

    @Override
    public CompletableFuture<?> onRequest(LeaseKeepAliveRequest request) {
        synchronized (this) {
            open++;
        }
        // As in etcd, the response header is built before the renewal.
        ResponseHeader before = headers.now(services.views());
        CompletableFuture<Long> renewal = authorization
                .renew(call.beginRequest(), request.getID())
                .thenCompose(permitted -> renew(request.getID()));
        // Renewals may complete out of order, but etcd answers in the order of the requests.
        previous = previous.thenCompose(sent -> renewal)
                .handle((ttl, failure) -> answer(request.getID(), before, ttl, failure));
        return previous;
    }

    private CompletableFuture<Long> renew(long lease) {
        SiteRefusal.requireLeading(services.status().site());
        TtlLeaseAllocator.requireUnshared(lease);
        return services.keepAlives().renew(lease, call.opened().clientId());
    }

    private @Nullable Void answer(
            long lease, ResponseHeader before, @Nullable Long ttlSeconds, @Nullable Throwable failure) {
        if (ttlSeconds == null) {
            call.fail(failure == null ? new IllegalStateException("no answer") : failure);
            return null;
        }
        call.send(LeaseKeepAliveResponse.newBuilder()
                .setHeader(before)
                .setID(lease)
                .setTTL(ttlSeconds)
                .build());
        boolean last;
        synchronized (this) {
            open--;
            last = halfClosed && open == 0;
        }
        if (last) {
            call.end();
        }
        return null;
    }

    @Override
    public void onHalfClose() {
        boolean last;
        synchronized (this) {
            halfClosed = true;
            last = open == 0;
        }
        if (last) {
            call.end();
        }
    }

    @Override
    public void onEnd() {}
}
