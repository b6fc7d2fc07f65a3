package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.lockstep.client.internal.backend.KeyPrefix;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.lock.LockQueueEntry;
import java.util.concurrent.CompletableFuture;

/**
 * A lock, a read or write lock, or a permit of a semaphore, from when it is acquired until it is closed. If a slow
 * process must not write after it has lost the lock, add the condition {@link #held} to its transactions. Any thread
 * may use and close it.
 */
public final class Lock implements AutoCloseable {
    private final LockQueueEntry entry;
    private final KeyPrefix prefix;

    Lock(LockQueueEntry entry, KeyPrefix prefix) {
        this.entry = entry.guard();
        this.prefix = prefix;
    }

    /** Returns the key that exists as long as the lock is held, without the prefix of its {@link Keyspace}. */
    public ByteString key() {
        return prefix.removeFrom(entry.key());
    }

    /**
     * Returns a fencing token for other systems: the revision at which the lock was acquired. Each later holder gets a
     * higher token. Read locks and permits have several holders at once, so for those a system must not refuse a token
     * only because it has seen a higher one.
     */
    public long revision() {
        return entry.token();
    }

    /**
     * Whether the lock is still held. It turns false before the lease can expire, as measured by this process's clock,
     * and about a second after another client has deleted the key or revoked the lease.
     */
    public boolean isHeld() {
        return entry.isHeld();
    }

    /** Completes if the lock is lost before it is closed. Callbacks run on a thread that they may block. */
    public CompletableFuture<Void> lost() {
        return entry.lostForUser();
    }

    /** Returns a condition that is true as long as the lock is held. It works in the transactions of every keyspace. */
    public Compare held() {
        return Compare.whole(entry.held());
    }

    /** Releases the lock. Blocks for a few seconds at most; the client then keeps trying until the lease ends. */
    @Override
    public void close() {
        BlockingCallAdapter.awaitRelease(entry.leave());
    }
}
