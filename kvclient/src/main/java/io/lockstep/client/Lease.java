package io.lockstep.client;

import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.lock.KeptAliveLease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A lease that this client keeps alive. The client renews it about three times per TTL, at another endpoint if one does
 * not answer, until it is closed or lost. Closing the client revokes it. Thread safe.
 */
public final class Lease implements AutoCloseable {
    private final KeptAliveLease kept;

    Lease(KeptAliveLease kept) {
        this.kept = kept;
    }

    /** Returns the id with which keys are attached to this lease. It is never 0. */
    public long id() {
        return kept.id();
    }

    /** Returns the TTL that the cluster has granted. */
    public Duration ttl() {
        return kept.ttl();
    }

    /**
     * Whether the lease is certainly unexpired: by this process's clock, less than the TTL has passed since the client
     * sent the last acknowledged renewal. If another client revokes the lease, the next renewal notices that. Once
     * false, the result stays false.
     */
    public boolean isAlive() {
        return kept.isAlive();
    }

    /** Returns how long the lease stays {@linkplain #isAlive alive} if no further renewal succeeds, or zero. */
    public Duration timeLeft() {
        return kept.timeLeft();
    }

    /**
     * Completes when the lease has ended, or may have ended because it was not renewed in time. Never completes if the
     * lease was closed first. Callbacks run on a thread that they may block.
     */
    public CompletableFuture<Void> lost() {
        return kept.lostForUser();
    }

    /**
     * Stops renewing the lease, so it expires after its TTL unless another client renews it. Closing this client no
     * longer revokes it.
     */
    public void leave() {
        kept.leave();
    }

    /**
     * Revokes the lease, which deletes its keys. Blocks for a few seconds at most. If the revocation fails, the lease
     * expires after its TTL.
     */
    @Override
    public void close() {
        BlockingCallAdapter.awaitRelease(kept.revoke());
    }

    /** Returns the id in hexadecimal, as {@code kv} shows it, the TTL, and whether the lease is alive. */
    @Override
    public String toString() {
        return "Lease[id=" + Long.toHexString(id()) + ", ttl=" + ttl().toSeconds() + " s, alive=" + isAlive() + "]";
    }

    KeptAliveLease kept() {
        return kept;
    }
}
