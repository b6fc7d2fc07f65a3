package io.lockstep.client.internal.lock;

import io.grpc.Status;
import io.lockstep.api.ResponseHeader;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.client.internal.call.DurationClamp;
import io.lockstep.client.internal.call.EndpointBalancer;
import io.lockstep.client.internal.call.IdempotentTxnRetrier;
import io.lockstep.client.internal.call.PendingOperation;
import io.lockstep.client.internal.call.RpcCaller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A lease that the {@link LeaseKeepAliveLoop} renews, with its entries in the queues of locks and elections. Thread
 * safe.
 */
public final class KeptAliveLease {
    private final long id;
    private final Duration ttl;
    private final RpcCaller caller;
    private final LeaseKeepAliveLoop keepAliveLoop;
    private final LossSignal loss;
    private final HolderKeyPoller keyPoller;
    private final LeaseWaiterRegistry waiters = new LeaseWaiterRegistry();
    private final ReleasedKeys released = new ReleasedKeys();

    /** When the next renewal is due. Guarded by the {@link LeaseKeepAliveLoop}'s lock, as is {@code askedNanos}. */
    long dueNanos;

    /** When the unanswered renewal was sent, or 0 if all renewals are answered. */
    long askedNanos;

    /** Written by the {@link LeaseKeepAliveLoop}, read by any thread. */
    private volatile long aliveUntilNanos;

    private volatile boolean closed;

    /** Written when the lease is granted and then by the {@link LeaseKeepAliveLoop}; read on the event loop. */
    private volatile LastSeenClusterRevision lastSeen = new LastSeenClusterRevision(0, 0);

    /**
     * Whether a restore or a promotion of the cluster ends the lease. Set by {@link ManagedLease} before the lease is
     * used, and read on the event loop.
     */
    private volatile boolean endsWithHistory;

    private KeptAliveLease(long id, Duration ttl, long askedNanos, RpcCaller caller, LeaseKeepAliveLoop keepAliveLoop) {
        this.id = id;
        this.ttl = ttl;
        this.caller = caller;
        this.keepAliveLoop = keepAliveLoop;
        this.loss = new LossSignal(caller.listenerExecutor());
        this.keyPoller = new HolderKeyPoller(caller, this);
        this.aliveUntilNanos = askedNanos + ttl.toNanos();
        this.dueNanos = askedNanos + renewalNanos();
    }

    /**
     * Grants a lease and keeps it alive. Every failure is definite: a lease whose grant was not answered has no keys,
     * and expires by itself. So the grant is retried within the caller's timeout.
     */
    public static CompletableFuture<KeptAliveLease> open(
            RpcCaller caller, LeaseKeepAliveLoop keepAliveLoop, Duration ttl) {
        PendingOperation<KeptAliveLease> operation = PendingOperation.start(caller);
        if (keepAliveLoop.isClosed()) {
            operation.fail(Status.Code.CANCELLED, PendingOperation.CLOSED);
        } else {
            grant(operation, keepAliveLoop, DurationClamp.ttlSeconds(ttl), caller.timeout());
        }
        return operation.result();
    }

    private static void grant(
            PendingOperation<KeptAliveLease> operation, LeaseKeepAliveLoop keepAliveLoop, long seconds, Duration left) {
        long askedNanos = System.nanoTime();
        RpcCaller caller = operation.caller();
        new LeaseCalls(caller.withTimeout(left)).grant(seconds, 0).whenComplete((granted, failure) -> {
            Duration afterPause = left.minusNanos(System.nanoTime() - askedNanos + EndpointBalancer.PAUSE_NANOS);
            if (granted != null) {
                Duration got = Duration.ofSeconds(granted.getTTL());
                KeptAliveLease lease = new KeptAliveLease(granted.getID(), got, askedNanos, caller, keepAliveLoop);
                lease.lastSeen = LastSeenClusterRevision.of(granted.getHeader());
                keepAliveLoop.keep(lease);
                if (!operation.result().complete(lease)) {
                    lease.revoke();
                }
            } else if (!(failure instanceof UnknownOutcome unknown)) {
                operation.result().completeExceptionally(failure);
            } else if (afterPause.toNanos() > 0 && new IdempotentTxnRetrier(caller).isTransient(unknown)) {
                operation.after(
                        EndpointBalancer.PAUSE_NANOS, () -> grant(operation, keepAliveLoop, seconds, afterPause));
            } else {
                operation.fail(unknown.code(), String.valueOf(unknown.getMessage()));
            }
        });
    }

    public long id() {
        return id;
    }

    public Duration ttl() {
        return ttl;
    }

    public boolean isAlive() {
        return !closed && !loss.hasFired() && System.nanoTime() - aliveUntilNanos < 0;
    }

    public Duration timeLeft() {
        return isAlive() ? Duration.ofNanos(Math.max(0, aliveUntilNanos - System.nanoTime())) : Duration.ZERO;
    }

    /** Completes on the event loop when the lease is lost. */
    public CompletableFuture<Void> lost() {
        return loss.inner();
    }

    /** Like {@link #lost}, but completes on a thread that the user may block. */
    public CompletableFuture<Void> lostForUser() {
        return loss.outer();
    }

    public void leave() {
        closed = true;
        keepAliveLoop.leave(this);
    }

    /** Revokes the lease. The future completes when the revocation has succeeded or failed. */
    public CompletableFuture<?> revoke() {
        if (closed || loss.hasFired()) {
            leave();
            return CompletableFuture.completedFuture(null);
        }
        keepAliveLoop.beginRevoking(this); // first, because the next lines wake threads that may close the client
        leave();
        waiters.end("its lease was closed");
        return new LeaseCalls(caller).revoke(id).whenComplete((revoked, failure) -> keepAliveLoop.endRevoking(this));
    }

    long renewalNanos() {
        return ttl.toNanos() / 3;
    }

    boolean isClosed() {
        return closed;
    }

    boolean isOverdue(long nowNanos) {
        return nowNanos - aliveUntilNanos >= 0;
    }

    void endWithHistory() {
        endsWithHistory = true;
    }

    /**
     * Whether the lease may continue after this response. It may not if the response shows a restore or a promotion; see
     * {@link LastSeenClusterRevision}.
     */
    boolean continuesAt(ResponseHeader header) {
        return !endsWithHistory || historyContinuesAt(header);
    }

    private boolean historyContinuesAt(ResponseHeader header) {
        return lastSeen.continuesIn(
                LastSeenClusterRevision.of(header), caller.balancer().knowsStandbys());
    }

    void onReleased(LockQueueEntry entry) {
        if (!endsWithHistory) {
            released.add(entry);
        }
    }

    void renewed(long sinceNanos, ResponseHeader header) {
        if (!historyContinuesAt(header)) {
            // The caller holds the keep-alive loop's lock, so the deletions start later.
            caller.balancer().schedule(0, () -> released.all().forEach(LockQueueEntry::releaseAgain));
        }
        lastSeen = LastSeenClusterRevision.of(header);
        aliveUntilNanos = sinceNanos + ttl.toNanos();
    }

    /** Returns this lease's entries in the queues of locks and elections. */
    LeaseWaiterRegistry waiters() {
        return waiters;
    }

    HolderKeyPoller keyPoller() {
        return keyPoller;
    }

    /** Marks the lease as dead, because the cluster does not know it. The caller must call {@link #lose} next. */
    void expire() {
        keepAliveLoop.leave(this);
        aliveUntilNanos = System.nanoTime();
    }

    void lose() {
        if (!closed) {
            loss.fire();
        }
        waiters.end("its lease was lost");
    }
}
