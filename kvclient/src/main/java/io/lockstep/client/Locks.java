package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.lock.Contest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Locks, semaphores and barriers, with futures.
 *
 * @deprecated use {@link AsyncKeyspace}
 */
@Deprecated(since = "0.3.0")
public final class Locks {
    private final Caller caller;
    private final AsyncKeyspace keys;

    Locks(Caller caller, AsyncKeyspace keys) {
        this.caller = caller;
        this.keys = keys;
    }

    /** See {@link AsyncKeyspace#lock}. */
    public CompletableFuture<Lock> acquire(ByteString name, Lease lease, Duration timeout) {
        return keys.take(Contest.exclusive(name, lease.kept(), ByteString.EMPTY), timeout);
    }

    /** See {@link AsyncKeyspace#lock}. */
    public CompletableFuture<Lock> acquire(String name, Lease lease, Duration timeout) {
        return acquire(ByteString.copyFromUtf8(name), lease, timeout);
    }

    /** See {@link AsyncKeyspace#readLock}. */
    public CompletableFuture<Lock> readLock(String name, Lease lease, Duration timeout) {
        return keys.readLock(name, lease, timeout);
    }

    /** See {@link AsyncKeyspace#writeLock}. */
    public CompletableFuture<Lock> writeLock(String name, Lease lease, Duration timeout) {
        return keys.writeLock(name, lease, timeout);
    }

    /** See {@link AsyncKeyspace#permit}. */
    public CompletableFuture<Lock> permit(String name, int permits, Lease lease, Duration timeout) {
        return keys.permit(name, permits, lease, timeout);
    }

    /** See {@link Barrier}. */
    public Barrier barrier(String name, int parties) {
        return keys.barrier(name, parties);
    }

    /** {@link Barrier#enter} with a future. If it is cancelled, the party gives up. */
    public CompletableFuture<Barrier> enter(Barrier barrier, Lease lease, Duration timeout) {
        return caller.callbacks()
                .delivery()
                .of(barrier.enterInner(lease, timeout), entered -> entered, Barrier::abandon);
    }

    /** {@link Barrier#leave} with a future. */
    public CompletableFuture<Barrier> leave(Barrier barrier, Duration timeout) {
        return caller.outer(barrier.leaveInner(timeout));
    }
}
