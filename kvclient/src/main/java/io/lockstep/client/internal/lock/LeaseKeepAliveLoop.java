package io.lockstep.client.internal.lock;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseKeepAliveRequest;
import io.lockstep.api.LeaseKeepAliveResponse;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.EndpointBalancer;
import io.lockstep.client.internal.call.EndpointChannel;
import io.lockstep.client.internal.call.RpcCaller;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps all leases of a client alive, over one stream to the endpoint in use. Each lease is renewed about three times
 * per TTL. If a renewal is still unanswered when the next is due, the stream moves to another endpoint.
 *
 * <p>A timer on the event loop drives it while there are leases. The lock is shared by the event loop and the user's
 * threads, which add and remove leases.
 */
public final class LeaseKeepAliveLoop {
    /**
     * The keep-alive stream, used like a unary call: the server ends the stream after it has answered the last request.
     */
    static final MethodDescriptor<LeaseKeepAliveRequest, LeaseKeepAliveResponse> ONCE =
            LeaseGrpc.getLeaseKeepAliveMethod();

    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final EndpointBalancer balancer;
    private final Map<Long, KeptAliveLease> leases = new HashMap<>();

    /** The leases whose revocation is in flight. Closing the client cancels those calls, so it repeats them. */
    private final Set<KeptAliveLease> revoking = new HashSet<>();

    private @Nullable Stream stream;
    private boolean ticking;
    private boolean closed;

    public LeaseKeepAliveLoop(EndpointBalancer balancer) {
        this.balancer = balancer;
    }

    static LeaseKeepAliveRequest request(long id) {
        return LeaseKeepAliveRequest.newBuilder().setID(id).build();
    }

    void keep(KeptAliveLease lease) {
        synchronized (this) {
            if (!closed) {
                leases.put(lease.id(), lease);
                if (!ticking) {
                    ticking = true;
                    tickLater();
                }
                return;
            }
        }
        lease.lose();
    }

    synchronized void leave(KeptAliveLease lease) {
        leases.remove(lease.id(), lease);
    }

    synchronized void beginRevoking(KeptAliveLease lease) {
        revoking.add(lease);
    }

    synchronized void endRevoking(KeptAliveLease lease) {
        revoking.remove(lease);
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** Revokes all leases, because the client is closing. Blocks for half the client's timeout or 5 s at most. */
    public void close(RpcCaller caller) {
        List<KeptAliveLease> lost;
        synchronized (this) {
            closed = true;
            lost = new ArrayList<>(leases.values());
            lost.addAll(revoking);
            leases.clear();
            end(stream);
        }
        if (lost.isEmpty()) {
            return; // The division below initialises BigDecimal, which would take a tenth of a short program's time.
        }
        // Mark the leases as lost before revoking them, so that no holder trusts a lock that another process has.
        lost.forEach(KeptAliveLease::lose);
        LeaseCalls calls = new LeaseCalls(caller.withTimeout(caller.timeout().dividedBy(2)));
        BlockingCallAdapter.awaitRelease(CompletableFuture.allOf(
                lost.stream().map(lease -> calls.revoke(lease.id())).toArray(CompletableFuture<?>[]::new)));
    }

    private void tickLater() {
        balancer.schedule(TICK_NANOS, this::tick);
    }

    private void tick() {
        List<KeptAliveLease> lost = new ArrayList<>();
        synchronized (this) {
            try {
                ask(System.nanoTime(), lost);
            } catch (RuntimeException mistake) {
                // A user's interceptor has thrown. The next tick retries, until the leases are overdue.
                end(stream);
            }
            lost.forEach(this::leave);
            if (leases.isEmpty()) {
                ticking = false;
                end(stream);
            } else {
                tickLater();
            }
        }
        lost.forEach(KeptAliveLease::lose);
    }

    /**
     * Renews the leases that are due.
     *
     * @param lost receives the leases that were not renewed in time
     */
    private void ask(long nowNanos, List<KeptAliveLease> lost) {
        boolean hangs = false;
        for (KeptAliveLease lease : leases.values()) {
            if (lease.isOverdue(nowNanos)) {
                lost.add(lease);
            } else if (nowNanos - lease.dueNanos >= 0) {
                hangs |= lease.askedNanos != 0;
            }
        }
        if (hangs) {
            moveOn(stream, null, nowNanos);
        }
        if (!balancer.isLoggedIn()) {
            // The client has no token yet. Log in now, and send the renewals at the next tick.
            EndpointChannel channel = balancer.current();
            balancer.whenLoggedIn(channel, status -> {
                if (!status.isOk()) {
                    balancer.failOver(channel, null);
                }
            });
            return;
        }
        for (KeptAliveLease lease : leases.values()) {
            if (nowNanos - lease.dueNanos >= 0 && !lost.contains(lease)) {
                lease.askedNanos = nowNanos;
                lease.dueNanos = nowNanos + lease.renewalNanos();
                Stream open = opened();
                // The stream may have failed, and been discarded, while it was opening.
                if (open == stream) {
                    open.send(lease.id());
                }
            }
        }
    }

    private Stream opened() {
        Stream open = stream;
        if (open == null) {
            open = new Stream(balancer.current());
            stream = open;
            open.start();
        }
        return open;
    }

    /** Abandons the keep-alive stream, and schedules its unanswered renewals for another endpoint. */
    private void moveOn(@Nullable Stream failed, @Nullable String why, long againNanos) {
        if (failed == null || failed != stream) {
            return;
        }
        end(failed);
        balancer.failOver(failed.channel, why);
        for (KeptAliveLease lease : leases.values()) {
            if (lease.askedNanos != 0) {
                lease.askedNanos = 0;
                lease.dueNanos = againNanos;
            }
        }
    }

    private void end(@Nullable Stream over) {
        if (over != null) {
            stream = null;
            over.call.cancel("no longer needed", null);
        }
    }

    private synchronized void failed(Stream which, @Nullable String why) {
        moveOn(which, why, System.nanoTime() + EndpointBalancer.PAUSE_NANOS);
    }

    private void answered(Stream by, LeaseKeepAliveResponse response) {
        KeptAliveLease lease;
        synchronized (this) {
            lease = leases.get(response.getID());
            if (lease == null || by != stream || lease.askedNanos == 0) {
                return;
            }
            // A late response must not revive an overdue lease, since others may have taken over its locks.
            if (response.getTTL() > 0
                    && !lease.isOverdue(System.nanoTime())
                    && lease.continuesAt(response.getHeader())) {
                lease.renewed(lease.askedNanos, response.getHeader());
                lease.askedNanos = 0;
                return;
            }
            leave(lease);
        }
        lease.lose();
    }

    private final class Stream extends ClientCall.Listener<LeaseKeepAliveResponse> {
        private final EndpointChannel channel;
        private final ClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call;

        Stream(EndpointChannel channel) {
            this.channel = channel;
            this.call = channel.channel().newCall(LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT);
        }

        void start() {
            call.start(this, new Metadata());
            call.request(Integer.MAX_VALUE);
        }

        void send(long lease) {
            call.sendMessage(request(lease));
        }

        @Override
        public void onMessage(LeaseKeepAliveResponse response) {
            answered(this, response);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            balancer.dropsToken(status.getDescription());
            failed(this, status.getDescription());
        }
    }
}
