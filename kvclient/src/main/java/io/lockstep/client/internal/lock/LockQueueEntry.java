package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.IdempotentTxnRetrier;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.call.SingleKeyResults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * An entry in the queue of a lock, following the recipe of etcd's client libraries. Each participant puts a key under
 * its lease. The oldest key holds the lock, and every other participant watches the key ahead of its own, so that a
 * release wakes only one participant. The {@link AcquireRule} decides what a participant waits for.
 *
 * <p>Each request is idempotent, so it is retried when a member or a leader is lost, as long as the lease is alive.
 * Entries with the same key under the same lease share that key; see {@link LeaseWaiterRegistry}.
 *
 * <p>The server's lock service follows the same recipe, but shares no code with this class: it reads its own state
 * within one request's deadline, while this class must survive the loss of any server.
 */
public final class LockQueueEntry {
    /** The longest time that a server can delay a request. An older request can no longer take effect. */
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final RpcCaller caller;
    private final KeptAliveLease lease;
    private final AcquireRule rule;
    private final IdempotentTxnRetrier steps;
    private final AcquireWaitLoop<LockQueueEntry> wait;

    /** Completes once it is known whether the key exists. */
    private final CompletableFuture<Void> queued = new CompletableFuture<>();

    private final CompletableFuture<Void> givenUp = new CompletableFuture<>();

    private final LossSignal loss;

    /** Assigned before the first call by the thread that joins the queue; read by any thread. */
    private volatile WaiterKey own;

    /** Set by the thread that releases the entry, read by any thread. */
    private volatile boolean left;

    /** Whether somebody other than this client has removed the key. Written on the event loop, read by any thread. */
    private volatile boolean deleted;

    /** Whether the holder's own transaction has removed the key. Written on the event loop, read by any thread. */
    private volatile boolean deletedByOwner;

    /**
     * The revision that created the key, or 0 if unknown. Written on the event loop and read by any thread, as are the
     * next three fields.
     */
    private volatile long created;

    /** The state of the queue when this entry's turn came. */
    private volatile AcquireRule.QueueState seen = new AcquireRule.QueueState(0, List.of());

    /**
     * The key's create revision when its turn came. Unlike {@code created}, it stays fixed if {@link #delete} finds a
     * newer key.
     */
    private volatile long won = -1;

    private volatile long token;

    /**
     * Whether a delayed request may still create the key. Volatile, since any of the client's I/O threads may use it.
     */
    private volatile boolean mayComeBack;

    /** Whether another entry of the lease has had the key at the same time. Any thread sets and reads it. */
    volatile boolean sharesKey;

    /** Set by the holder's thread, run on the event loop. */
    private volatile Runnable whileHeld = () -> {};

    public LockQueueEntry(RpcCaller caller, AcquireRequest acquireRequest) {
        this.caller = caller;
        this.lease = acquireRequest.lease();
        this.own = acquireRequest.key();
        this.rule = acquireRequest.rule();
        this.loss = new LossSignal(caller.listenerExecutor());
        this.steps = new IdempotentTxnRetrier(caller);
        this.wait = new AcquireWaitLoop<>(caller, steps, rule, lease::isAlive, queueState -> {
            seen = queueState;
            won = created;
            token = lease.waiters().token(this, queueState.revision());
            announce(queueState);
            return this;
        });
    }

    public ByteString key() {
        return own.key();
    }

    void assign(WaiterKey free) {
        own = free;
    }

    public KeptAliveLease lease() {
        return lease;
    }

    public long created() {
        return created;
    }

    /** Returns the fencing token. Call it only after the turn has come. */
    public long token() {
        return token;
    }

    public AcquireRule.QueueState seen() {
        return seen;
    }

    /**
     * Joins the queue, and completes on the event loop when this entry's turn comes. If the future fails or is
     * cancelled, the entry is released.
     */
    public CompletableFuture<LockQueueEntry> take(Duration timeout) {
        CompletableFuture<Void> admitted = lease.waiters().admit(this, own);
        CompletableFuture<LockQueueEntry> result = wait.limitedTo(timeout, this::leave);
        result.whenComplete((got, failure) -> {
            if (failure != null) {
                leave().whenComplete((done, never) -> givenUp.complete(null));
            }
        });
        admitted.thenRun(this::enqueue);
        return result;
    }

    /** Completes when the wait has failed and the entry has been released. */
    public CompletableFuture<Void> givenUp() {
        return givenUp;
    }

    /** Starts the periodic check that the holder's key still exists, and returns this entry. */
    public LockQueueEntry guard() {
        lease.keyPoller().add(this);
        return this;
    }

    /** Runs the task with each periodic check, about once a second. */
    public void whileHeld(Runnable task) {
        whileHeld = task;
    }

    void keyIsThere() {
        whileHeld.run();
    }

    /** Whether this entry still holds its turn, as far as this client knows. Call it only after the turn has come. */
    public boolean isHeld() {
        return !left && !loss.hasFired() && lease.isAlive();
    }

    /** Whether somebody else had deleted the key before this entry was released. */
    public boolean wasDeleted() {
        return deleted;
    }

    public String whyLost() {
        return deleted
                ? "its key was deleted, or its lease was revoked"
                : "its lease has ended, or could not be renewed in time";
    }

    /** Completes on the event loop if the lease ends or the key is gone before the entry is released. */
    CompletableFuture<Void> lost() {
        return loss.inner();
    }

    /** Like {@link #lost}, but completes on a thread that the user may block. */
    public CompletableFuture<Void> lostForUser() {
        return loss.outer();
    }

    /** Ends the wait, or reports the loss to the holder, because the lease has ended. */
    void end(String why) {
        wait.end(why);
        if (!left) {
            loss.fire();
        }
    }

    void keyIsGone() {
        if (!left) {
            deleted = true;
            leave(); // or it blocks the deletion of the owner's next key
            loss.fire();
        }
    }

    /** Records that a transaction of the holder has deleted the key, so that {@link #leave} needs no call. */
    public void noteDeletedByOwner() {
        deletedByOwner = !left;
    }

    /**
     * Releases the entry. The future completes when the key is deleted, or at once if another entry still needs the
     * key.
     */
    public CompletableFuture<Void> leave() {
        return leave(() -> {
            mayComeBack |= steps.mayStillArrive();
            return created == 0 || sharesKey || mayComeBack;
        });
    }

    /** @param ownsNewerKey whether this client may have created the key again since this entry saw it */
    private CompletableFuture<Void> leave(BooleanSupplier ownsNewerKey) {
        left = true;
        lease.onReleased(this);
        lease.keyPoller().remove(this);
        return queued.thenCompose(decided -> lease.waiters().leave(this, () -> delete(ownsNewerKey.getAsBoolean())));
    }

    private void enqueue() {
        if (wait.isDone()) {
            queued.complete(null);
            return;
        }
        List<Op> arrival = new ArrayList<>();
        arrival.add(Op.put(key(), own.value(), PutOptions.DEFAULT.lease(lease.id())));
        arrival.add(Op.get(key()));
        arrival.addAll(rule.queueReads(0));
        Txn enqueue = Txn.when(own.isFree()).then(arrival).otherwise(Op.get(key()));
        steps.run(enqueue, wait::isWanted).whenComplete((response, failure) -> {
            if (response == null) {
                queued.complete(null);
                refused(failure);
            } else {
                queued(response);
            }
        });
    }

    private void refused(Throwable failure) {
        boolean leaseIsGone = failure instanceof ClientException known && known.code() == Status.Code.NOT_FOUND;
        if (leaseIsGone) {
            lease.expire(); // first, so that the caller sees the lease as dead
        }
        wait.fail(failure);
        if (leaseIsGone) {
            lease.lose();
        }
    }

    private void queued(TxnResponse response) {
        List<ResponseOp> reads = response.getResponsesList();
        List<KeyValue> found =
                reads.get(response.getSucceeded() ? 1 : 0).getResponseRange().getKvsList();
        if (!found.isEmpty()) {
            created = found.get(0).getCreateRevision();
        }
        queued.complete(null);
        if (!lease.continuesAt(response.getHeader())) {
            // Give up the lease. A restore may have brought this old key back, and it would be ahead of the current
            // holder.
            lease.expire();
            lease.lose();
        } else if (response.getSucceeded()) {
            wait.judge(response, reads.subList(2, reads.size()), created, counts(created));
        } else if (found.isEmpty()) {
            wait.end(AcquireWaitLoop.GONE);
        } else if (found.get(0).getValue().equals(own.value()) && found.get(0).getLease() == lease.id()) {
            wait.readQueue(created, counts(created));
        } else {
            rename();
        }
    }

    /** Updates the value of the queue key, which already existed under the same lease with another value. */
    private void rename() {
        Txn rename = Txn.when(isMine()).then(Op.put(key(), own.value(), PutOptions.DEFAULT.lease(lease.id())));
        steps.run(rename, wait::isWanted).whenComplete((response, failure) -> {
            if (response == null) {
                wait.fail(failure);
            } else {
                wait.readQueue(created, counts(created));
            }
        });
    }

    /** Notifies the participants behind this entry that its turn has come. That is needed only if it had to wait. */
    private void announce(AcquireRule.QueueState queueState) {
        List<Op> announcement = rule.opsOnAcquire(key());
        if (queueState.revision() > created && !announcement.isEmpty()) {
            steps.run(Txn.when(held()).then(announcement), lease::isAlive);
        }
    }

    /**
     * Returns conditions that are true from the start of this entry's turn until its key is deleted or detached from
     * the lease.
     */
    public Compare[] held() {
        return counts(won);
    }

    /**
     * Checks the lease too, because a put may detach the key from it. The other participants then ignore the key, so
     * its owner has lost its turn.
     */
    private Compare[] counts(long createRevision) {
        return new Compare[] {
            Compare.createRevision(key()).equalTo(createRevision),
            Compare.lease(key()).equalTo(lease.id())
        };
    }

    /** Returns a condition that is true as long as this entry's key exists. */
    private Compare isMine() {
        return Compare.createRevision(key()).equalTo(created);
    }

    /**
     * Deletes the queue key once no entry of this lease needs it. An older key was brought back by a restore, which
     * skips all used revisions. A newer one may belong to another holder, who took the lock with the same lease.
     */
    private CompletableFuture<Void> delete(boolean ownsNewerKey) {
        mayComeBack |= steps.mayStillArrive();
        if (deletedByOwner && !mayComeBack) {
            deletedByOwner = false; // a restore may bring the key back
            return CompletableFuture.completedFuture(null);
        }
        List<Op> farewell = new ArrayList<>(rule.opsOnRelease(key()));
        farewell.add(Op.delete(key()));
        if (mayComeBack && own.tombstone() != null) {
            farewell.add(Op.put(own.tombstone(), ByteString.EMPTY, PutOptions.DEFAULT.lease(lease.id())));
        }
        Txn delete = Txn.when(isMine()).then(farewell).otherwise(Op.get(key()));
        return steps.run(delete, lease::isAlive)
                .handle((response, failure) -> response)
                .thenCompose(response -> {
                    if (response != null
                            && !response.getSucceeded()
                            && response.getResponses(0).getResponseRange().getKvsCount() > 0) {
                        long found = SingleKeyResults.key(response, 0).getCreateRevision();
                        if (ownsNewerKey || found < created) {
                            created = found;
                            return delete(ownsNewerKey);
                        }
                    }
                    boolean inDoubt = steps.mayStillArrive(); // an earlier attempt may have deleted the key
                    mayComeBack |= inDoubt;
                    if (response != null && !response.getSucceeded() && !inDoubt) {
                        deleted = true;
                    }
                    sweepLater();
                    return CompletableFuture.completedFuture(null);
                });
    }

    /** Schedules a second cleanup if an unanswered request may still arrive and recreate the key. */
    private void sweepLater() {
        mayComeBack |= steps.mayStillArrive();
        boolean needed = mayComeBack;
        mayComeBack = false;
        if (needed && lease.isAlive()) {
            caller.balancer().schedule(LATE_NANOS, this::sweep);
        }
    }

    /** Deletes the key if a restore has brought it back, unless another entry of the lease uses it now. */
    void releaseAgain() {
        lease.waiters().enter(this).thenRun(() -> leave(() -> false));
    }

    private void sweep() {
        if (own.tombstone() == null) {
            lease.waiters().enter(this).thenRun(() -> leave(() -> true));
        } else {
            steps.run(Txn.of(Op.delete(own.tombstone())), lease::isAlive);
        }
    }
}
