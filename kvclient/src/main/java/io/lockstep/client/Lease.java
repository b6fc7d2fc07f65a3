package io.lockstep.client;

import io.lockstep.client.internal.call.Blocking;
import io.lockstep.client.internal.lock.KeptLease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A lease that this client keeps alive. The client renews it about three times per TTL, at another endpoint if one does not answer, until
 * it is closed or lost. Closing the client revokes it. Thread safe.
 */
public final class Lease implements AutoCloseable {
    private final KeptLease kept;

    Lease(KeptLease kept) {
        this.kept = kept;
    }

    /** Returns the id by which keys are attached to it. It is never 0. */
    public long id() {
        return kept.id();
    }

    /** Returns the TTL that the cluster has granted. */
    public Duration ttl() {
        return kept.ttl();
    }

    /**
     * Whether the lease can't have expired yet, by this process's own clock: less than its TTL has passed since the client sent the last
     * renewal that was answered. If somebody revokes the lease, the next renewal notices that. Once false, it stays false.
     */
    public boolean isAlive() {
        return kept.isAlive();
    }

    /**
     * Completes when the lease has ended, or may have ended because it was not renewed in time. Never completes if the
     * lease was closed before. Dependents run on a thread that they may block.
     */
    public CompletableFuture<Void> lost() {
        return kept.lostForUser();
    }

    /** Stops the renewals: the lease ends after its TTL, unless somebody else renews it. Closing the client does not revoke it. */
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
