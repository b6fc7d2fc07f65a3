package io.lockstep.client;

import io.lockstep.client.internal.call.Blocking;
import io.lockstep.client.internal.lock.KeptLease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A lease that this client keeps alive. It renews it about three times per TTL, at another endpoint when one does not
 * answer, until the lease is closed or lost.
 *
 * <p>Rely on {@link #isAlive}: by this process's own clock, the lease exists at least until its TTL has passed since
 * the client sent the last renewal that was answered. Thread safe.
 */
public final class Lease implements AutoCloseable {
    private final KeptLease kept;

    Lease(KeptLease kept) {
        this.kept = kept;
    }

    /** Never 0. */
    public long id() {
        return kept.id();
    }

    /** What the cluster granted. */
    public Duration ttl() {
        return kept.ttl();
    }

    /** Whether the lease is certainly still there, by this process's own clock. */
    public boolean isAlive() {
        return kept.isAlive();
    }

    /**
     * Completes when the lease has ended, or may have ended because it was not renewed in time. Never completes if the
     * lease was closed before. Dependents run on the client's event loop: they must not block.
     */
    public CompletableFuture<Void> lost() {
        return kept.lost();
    }

    /** Stops the renewals: the lease ends after its TTL, unless somebody else renews it. */
    public void leave() {
        kept.leave();
    }

    /**
     * Ends the lease and deletes its keys. Waits for that for at most a few seconds; if it fails, the lease ends after
     * its TTL.
     */
    @Override
    public void close() {
        Blocking.farewell(kept.revoke());
    }

    KeptLease kept() {
        return kept;
    }
}
