package io.lockstep.node.rpc.kv;

import io.lockstep.api.LeaseKeepAliveRequest;
import io.lockstep.api.LeaseKeepAliveResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.access.Authorization;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One stream of keep-alives. Each is answered once its renewal is applied, so an answer with a TTL proves that the lease
 * was there at that point of the log: one that was revoked before is answered with 0 (etcd #20616). A renewal that fails,
 * as when the leader is lost, ends the stream; what it was good for can be asked for again without harm.
 *
 * <p>Requests come on the stream's event loop, renewals end on any thread.
 */
final class KeepAlives implements StreamListener<LeaseKeepAliveRequest> {
    /** Renewals of one stream that may be under way: clients send those of all their leases in one go. */
    static final int MAX_OPEN = 4_096;

    private final StreamCall<LeaseKeepAliveResponse> call;
    private final NodeServices services;
    private final Headers headers;
    private final Authorization authorization;
    /** Guarded by this, both: the last answer after the client's last request ends the stream. */
    private int open;

    private boolean halfClosed;

    KeepAlives(
            StreamCall<LeaseKeepAliveResponse> call,
            NodeServices services,
            Headers headers,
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
        // Before the renewal, as in etcd.
        ResponseHeader before = headers.now(services.views());
        return authorization
                .renew(call.beginRequest(), request.getID())
                .thenCompose(permitted -> renew(request.getID()))
                .handle((ttl, failure) -> answer(request.getID(), before, ttl, failure));
    }

    private CompletableFuture<Long> renew(long lease) {
        SiteRefusal.requireLeading(services.status().site());
        return services.leases().renew(lease);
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
