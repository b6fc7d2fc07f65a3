package io.lockstep.client.internal.lock;

import io.grpc.Status;
import io.lockstep.api.ResponseHeader;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Channels;
import io.lockstep.client.internal.call.Durations;
import io.lockstep.client.internal.call.RepeatedTxn;
import io.lockstep.client.internal.call.Wait;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A lease that the {@link KeepAliver} renews, with its places in the queues of locks and elections. Thread safe. */
public final class KeptLease {
    private final long id;
    private final Duration ttl;
    private final Caller caller;
    private final KeepAliver keepAliver;
    private final Loss loss;
    private final KeyChecks checks;
    private final LeasePlaces places = new LeasePlaces();

    /** When the next renewal is due. Guarded by the {@link KeepAliver}'s lock, as is {@code askedNanos}. */
    long dueNanos;

    /** When the unanswered renewal was sent, or 0 if all renewals are answered. */
    long askedNanos;

    /** Written by the {@link KeepAliver}, read by any thread. */
    private volatile long aliveUntilNanos;

    private volatile boolean closed;

    /** Written when the lease is granted and then by the {@link KeepAliver}; read on the event loop. */
    private volatile HistoryMark history = new HistoryMark(0, 0);

    /**
     * Whether a restore or a promotion of the cluster ends the lease. Set by {@link ManagedLease} before the lease is
     * used, and read on the event loop.
     */
    private volatile boolean endsWithHistory;

    private KeptLease(long id, Duration ttl, long askedNanos, Caller caller, KeepAliver keepAliver) {
        this.id = id;
        this.ttl = ttl;
        this.caller = caller;
        this.keepAliver = keepAliver;
        this.loss = new Loss(caller.listening());
        this.checks = new KeyChecks(caller, this);
        this.aliveUntilNanos = askedNanos + ttl.toNanos();
        this.dueNanos = askedNanos + renewalNanos();
    }

    /**
     * Grants a lease and keeps it alive. Every failure is definite: a lease whose grant was not answered has no keys,
     * and expires by itself. So the grant is retried within the caller's timeout.
     */
    public static CompletableFuture<KeptLease> open(Caller caller, KeepAliver keepAliver, Duration ttl) {
        Wait<KeptLease> wait = Wait.start(caller);
        if (keepAliver.isClosed()) {
            wait.fail(Status.Code.CANCELLED, Wait.CLOSED);
        } else {
            grant(wait, keepAliver, Durations.bounded(ttl), caller.timeout());
        }
        return wait.result();
    }

    private static void grant(Wait<KeptLease> wait, KeepAliver keepAliver, Duration ttl, Duration left) {
        long askedNanos = System.nanoTime();
        Caller caller = wait.caller();
        new LeaseCalls(caller.withTimeout(left)).grant(ttl.toSeconds(), 0).whenComplete((granted, failure) -> {
            Duration afterPause = left.minusNanos(System.nanoTime() - askedNanos + Channels.PAUSE_NANOS);
            if (granted != null) {
                Duration got = Duration.ofSeconds(granted.getTTL());
                KeptLease lease = new KeptLease(granted.getID(), got, askedNanos, caller, keepAliver);
                lease.history = HistoryMark.of(granted.getHeader());
                keepAliver.keep(lease);
                if (!wait.result().complete(lease)) {
                    var unused = lease.revoke();
                }
            } else if (!(failure instanceof UnknownOutcome unknown)) {
                wait.result().completeExceptionally(failure);
            } else if (afterPause.toNanos() > 0 && new RepeatedTxn(caller).isTransient(unknown)) {
                wait.after(Channels.PAUSE_NANOS, () -> grant(wait, keepAliver, ttl, afterPause));
            } else {
                wait.fail(unknown.code(), String.valueOf(unknown.getMessage()));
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
        return !closed && !loss.hasHappened() && System.nanoTime() - aliveUntilNanos < 0;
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
        keepAliver.leave(this);
    }

    /** Revokes the lease. The future completes when the revocation has succeeded or failed. */
    public CompletableFuture<?> revoke() {
        boolean ended = closed || loss.hasHappened();
        leave();
        if (ended) {
            return CompletableFuture.completedFuture(null);
        }
        places.end("its lease was closed");
        return new LeaseCalls(caller).revoke(id);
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
     * Whether the lease may continue after this answer. It may not if the answer shows a restore or a promotion; see
     * {@link HistoryMark}.
     */
    boolean continuesAt(ResponseHeader header) {
        return !endsWithHistory
                || history.continuesIn(HistoryMark.of(header), caller.channels().knowsStandbys());
    }

    void renewed(long sinceNanos, ResponseHeader header) {
        history = HistoryMark.of(header);
        aliveUntilNanos = sinceNanos + ttl.toNanos();
    }

    /** Returns this lease's places in the queues of locks and elections. */
    LeasePlaces places() {
        return places;
    }

    KeyChecks checks() {
        return checks;
    }

    /** Marks the lease as dead, because the cluster does not know it. The caller must call {@link #lose} next. */
    void expire() {
        keepAliver.leave(this);
        aliveUntilNanos = System.nanoTime();
    }

    void lose() {
        if (!closed) {
            loss.happen();
        }
        places.end("its lease was lost");
    }
}
