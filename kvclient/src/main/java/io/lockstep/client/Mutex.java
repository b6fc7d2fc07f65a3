package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.lockstep.client.internal.backend.KeyspaceBackend;
import io.lockstep.client.internal.call.ApiMisuseWarning;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.DurationClamp;
import io.lockstep.client.internal.lock.InProcessMutexTable;
import io.lockstep.client.internal.lock.LockQueueEntry;
import io.lockstep.client.internal.lock.ManagedLockAcquisition;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

/**
 * A lock that one thread of all processes holds at a time. The client manages its lease; see
 * {@link KvClientBuilder#leaseTtl}.
 *
 * <pre>{@code
 * Mutex mutex = keys.mutex("stock");
 * mutex.lock();
 * try {
 *     keys.commit(Txn.when(mutex.held()).then(Op.put("ink", "4")));
 * } finally {
 *     mutex.unlock();
 * }
 * }</pre>
 *
 * <p>It is re-entrant. All mutexes of one client with the same name are the same lock, so you need not keep the object.
 * Unlike a lock in memory, it can be lost: when the process is paused or cut off for longer than the lease's TTL, or
 * when somebody deletes its key. {@link #held} protects writes against that, and {@link #unlock} reports it.
 *
 * <p>The methods that acquire it throw a {@link ClientException} if the cluster refuses the lock or the client is
 * closed, and {@link LockLost} if this thread has lost the lock and not unlocked it yet. Thread safe.
 */
public final class Mutex implements java.util.concurrent.locks.Lock {
    private final ClientComponents parts;
    private final KeyspaceBackend backend;
    private final String name;
    private final ByteString stored;

    Mutex(ClientComponents parts, KeyspaceBackend backend, String name) {
        this.parts = parts;
        this.backend = backend;
        this.name = name;
        this.stored = backend.prefix().nonEmptyName(name);
    }

    /**
     * Waits for the lock without a time limit, even while the cluster is down. An interrupt only sets the thread's
     * flag.
     */
    @Override
    public void lock() {
        acquireUninterruptibly(DurationClamp.FOREVER);
    }

    /** Like {@link #lock}, but an interrupt ends the wait. */
    @Override
    public void lockInterruptibly() throws InterruptedException {
        tryLock(DurationClamp.FOREVER);
    }

    /**
     * Acquires the lock if it is free, and returns false if another thread or process holds it or waits for it.
     *
     * @throws DefiniteFailure if the cluster does not answer within the client's timeout
     */
    @Override
    public boolean tryLock() {
        return acquireUninterruptibly(Duration.ZERO);
    }

    /** See {@link #tryLock(Duration)}. */
    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return tryLock(Duration.ofNanos(unit.toNanos(time)));
    }

    /**
     * Waits for the lock, and returns false if others still hold it after the timeout.
     *
     * @throws DefiniteFailure if the cluster does not answer at the end of the wait, within the client's timeout
     */
    public boolean tryLock(Duration timeout) throws InterruptedException {
        requireNonNull(timeout, "timeout");
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return acquire(timeout, true);
    }

    private boolean acquireUninterruptibly(Duration timeout) {
        try {
            return acquire(timeout, false);
        } catch (InterruptedException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private boolean acquire(Duration timeout, boolean interruptible) throws InterruptedException {
        BlockingCallAdapter.refuseEventLoop();
        long endNanos = System.nanoTime() + DurationClamp.nanos(timeout);
        InProcessMutexTable.Gate own = parts.mutexTable().ofThisThread(stored);
        if (own != null) {
            if (!own.entry().isHeld()) {
                throw new LockLost(name, own.entry().whyLost());
            }
            own.reenter();
            return true;
        }
        InProcessMutexTable.Gate gate = parts.mutexTable().pass(stored, DurationClamp.nanos(timeout), interruptible);
        if (gate == null) {
            if (parts.mutexTable().isClosed()) {
                throw parts.caller().closed();
            }
            confirmBusy();
            return false;
        }
        try {
            LockQueueEntry entry = claim(Duration.ofNanos(endNanos - System.nanoTime()), interruptible);
            backend.observeRevision(entry.seen().revision());
            gate.hold(entry);
            warnIfAbandoned(entry, Thread.currentThread());
            return true;
        } catch (Busy others) {
            return false;
        } finally {
            if (!gate.hasPlace()) {
                gate.exit();
            }
        }
    }

    /** The mutex stays held: a main thread may lock it for the whole process, and then end. */
    private void warnIfAbandoned(LockQueueEntry entry, Thread holder) {
        entry.whileHeld(() -> {
            if (!holder.isAlive() && entry.isHeld()) {
                entry.whileHeld(() -> {});
                ApiMisuseWarning.HOLDER_ENDED.report(() ->
                        "the thread \"" + holder.getName() + "\" has ended without unlocking" + " the mutex \"" + name
                                + "\", which stays held until the client is closed: unlock it in a finally block");
            }
        });
    }

    /**
     * Throws if the cluster is down. Another thread of this client may be ahead of the caller only because it is
     * waiting for the cluster. In that case nobody is known to hold the lock, so it must not be reported as busy.
     */
    private void confirmBusy() {
        if (!parts.mutexTable().isHeld(stored)) {
            ByteString key = stored.concat(ByteString.copyFromUtf8("/"));
            BlockingCallAdapter.outcome(
                    parts.caller().range(GetOptions.DEFAULT.countOnly().toRequest(key)));
        }
    }

    private LockQueueEntry claim(Duration timeout, boolean interruptible) throws InterruptedException {
        CompletableFuture<LockQueueEntry> claim = new ManagedLockAcquisition(
                        parts.caller(), parts.managedLease(), stored, ByteString.EMPTY)
                .start(timeout);
        if (interruptible) {
            try {
                return claim.get();
            } catch (InterruptedException interrupted) {
                claim.cancel(false);
                claim.thenAccept(LockQueueEntry::leave);
                throw interrupted;
            } catch (ExecutionException failed) {
                // outcome() below rethrows the failure with its own type.
            }
        }
        return BlockingCallAdapter.outcome(claim);
    }

    /**
     * Releases the lock, once this thread has unlocked it as often as it has locked it. Blocks for a few seconds at
     * most; the client then keeps trying until the lease ends.
     *
     * @throws LockLost from the last unlock, if the lock was lost meanwhile. The mutex is unlocked nonetheless
     * @throws IllegalMonitorStateException if this thread has not locked the mutex
     */
    @Override
    public void unlock() {
        InProcessMutexTable.Gate gate = own();
        if (gate.isReentered()) {
            gate.exit();
            return;
        }
        LockQueueEntry entry = gate.entry();
        boolean held = entry.isHeld();
        CompletableFuture<Void> released = entry.leave();
        gate.exit();
        if (held) {
            BlockingCallAdapter.awaitRelease(released);
        }
        if (!held || entry.wasDeleted()) {
            throw new LockLost(name, entry.whyLost());
        }
    }

    /**
     * Whether this thread holds the lock. This sends no request. It turns false before the lease can expire, as
     * measured by this process's clock, and about a second after another client has deleted the key or revoked the
     * lease.
     */
    public boolean isHeld() {
        InProcessMutexTable.Gate gate = parts.mutexTable().ofThisThread(stored);
        return gate != null && gate.entry().isHeld();
    }

    /**
     * Returns a condition that is true until this thread unlocks or loses the lock. It works in the transactions of
     * every keyspace and thread.
     *
     * @throws IllegalMonitorStateException if this thread has not locked it
     */
    public Compare held() {
        return Compare.whole(own().entry().held());
    }

    /**
     * Returns a fencing token for other systems: it rises from holder to holder.
     *
     * @throws IllegalMonitorStateException if this thread has not locked it
     */
    public long revision() {
        return own().entry().token();
    }

    private InProcessMutexTable.Gate own() {
        InProcessMutexTable.Gate gate = parts.mutexTable().ofThisThread(stored);
        if (gate == null) {
            throw new IllegalMonitorStateException("this thread has not locked the mutex \"" + name + "\"");
        }
        return gate;
    }

    /** Returns the name, and whether any thread of this client holds the lock. This sends no request. */
    @Override
    public String toString() {
        return "Mutex[name=" + name + ", heldByThisClient=" + parts.mutexTable().isHeld(stored) + "]";
    }

    /** Always throws {@link UnsupportedOperationException}. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a mutex has no conditions: watch a key instead");
    }
}
