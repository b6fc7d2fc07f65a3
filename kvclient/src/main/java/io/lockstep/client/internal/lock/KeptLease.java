package io.lockstep.client.internal.lock;

import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Durations;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A lease that the {@link KeepAliver} renews, and the places that it holds. Any thread. */
public final class KeptLease {
    private final long id;
    private final Duration ttl;
    private final Caller caller;
    private final KeepAliver keepAliver;
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private final LeasePlaces places = new LeasePlaces();

    /** When the next renewal is due. Locked by the keep-aliver, like the next one. */
    long dueNanos;

    /** When the renewal that has no answer yet was sent; 0: there is none. */
    long askedNanos;

    /** Written by the keep-aliver, read by any thread. */
    private volatile long aliveUntilNanos;

    private volatile boolean closed;

    private KeptLease(long id, Duration ttl, long askedNanos, Caller caller, KeepAliver keepAliver) {
        this.id = id;
        this.ttl = ttl;
        this.caller = caller;
        this.keepAliver = keepAliver;
        this.aliveUntilNanos = askedNanos + ttl.toNanos();
        this.dueNanos = askedNanos + renewalNanos();
    }

    /** Grants a lease and keeps it alive. */
    public static CompletableFuture<KeptLease> open(Caller caller, KeepAliver keepAliver, Duration ttl) {
        long askedNanos = System.nanoTime();
        return new LeaseCalls(caller)
                .grant(Durations.bounded(ttl).toSeconds(), 0)
                .thenApply(granted -> {
                    Duration got = Duration.ofSeconds(granted.getTTL());
                    KeptLease lease = new KeptLease(granted.getID(), got, askedNanos, caller, keepAliver);
                    keepAliver.keep(lease);
                    return lease;
                });
    }

    public long id() {
        return id;
    }

    public Duration ttl() {
        return ttl;
    }

    public boolean isAlive() {
        return !closed && !lost.isDone() && System.nanoTime() - aliveUntilNanos < 0;
    }

    public CompletableFuture<Void> lost() {
        return lost.copy();
    }

    public void leave() {
        closed = true;
        keepAliver.leave(this);
    }

    /** Completes when the lease is revoked, or that has failed. */
    public CompletableFuture<?> revoke() {
        boolean ended = closed || lost.isDone();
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

    void renewed(long sinceNanos) {
        aliveUntilNanos = sinceNanos + ttl.toNanos();
    }

    /** Its places in the queues for locks and elections. */
    LeasePlaces places() {
        return places;
    }

    void lose() {
        lost.complete(null);
        places.end("its lease was lost");
    }
}
