package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.lockstep.client.internal.call.Blocking;
import io.lockstep.client.internal.keys.Prefix;
import io.lockstep.client.internal.lock.QueuePlace;
import java.util.concurrent.CompletableFuture;

/**
 * A lock, a read or write lock, or a permit of a semaphore that is held. {@link #isHeld} is reliable by this process's own
 * clock. If a slow process must not write after it has lost the lock, add the condition {@link #held} to its transactions.
 */
public final class Lock implements AutoCloseable {
    private final QueuePlace place;
    private final Prefix prefix;
    private volatile boolean released;

    Lock(QueuePlace place, Prefix prefix) {
        this.place = place;
        this.prefix = prefix;
    }

    /** Exists as long as the lock is held. Without the prefix, if the lock was acquired in a {@link Keyspace}. */
    public ByteString key() {
        return prefix.removed(place.key());
    }

    /**
     * The store's revision when the lock was known to be held: it rises from holder to holder. Among those who hold read
     * locks or permits at the same time it says nothing, so don't have a service refuse smaller numbers there.
     */
    public long revision() {
        return place.seen().revision();
    }

    /** Whether the lock is certainly still held: neither released, nor its lease lost. */
    public boolean isHeld() {
        return !released && place.lease().isAlive();
    }

    /** Returns a condition that is true as long as the lock is held. It works in the transactions of every keyspace. */
    public Compare held() {
        return place.isMine().whole();
    }

    /**
     * Releases the lock. Waits for that for at most a few seconds; the client then continues to try until the lease
     * ends.
     */
    @Override
    public void close() {
        Blocking.farewell(release());
    }

    /** Completes when others may get the lock, or if somebody else holds it under the same lease. */
    CompletableFuture<Void> release() {
        released = true;
        return place.leave();
    }
}
