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
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.RepeatedTxn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A place in a queue, by the recipe of etcd's client libraries. Each participant puts a key, under its lease. For a lock,
 * the oldest key holds it, and every other participant watches the key before its own, so that a release wakes only one
 * of them. The {@link Turn} says what a participant waits for.
 *
 * <p>Each step may happen twice without harm. So it is repeated when a member or a leader is lost, as long as the lease
 * is alive. Places with the same key under the same lease share it, see {@link LeasePlaces}.
 *
 * <p>The server follows the same recipe for clients that call its lock service ({@code rpc.Queueing}), but shares no
 * code with this class: it reads its own state and has one client's deadline, while this one must survive the loss of
 * any server.
 */
public final class QueuePlace {
    /** After this time, a request that was sent can no longer arrive: no server holds one back for longer. */
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final Caller caller;
    private final KeptLease lease;
    private final Turn turn;
    private final RepeatedTxn steps;
    private final TurnWait<QueuePlace> wait;

    /** Completes once it is known whether the key exists. */
    private final CompletableFuture<Void> queued = new CompletableFuture<>();

    private final CompletableFuture<Void> givenUp = new CompletableFuture<>();

    private final Loss loss;

    /** Assigned before the first call, by the thread that takes the place; read by any thread. */
    private volatile QueueKey own;

    /** Set by the thread that releases the place, read by any thread. */
    private volatile boolean left;

    /** Something other than this client has removed the key. Written on the event loop, read by any thread. */
    private volatile boolean deleted;

    /** The revision that created the key; 0: not known. Written on the event loop, read by any thread, like the next one. */
    private volatile long created;

    /** What was there when the turn came. */
    private volatile Turn.Look seen = new Turn.Look(0, List.of());

    /** The revision that created the key whose turn came. It stays, while {@link #delete} may find a later key to remove. */
    private volatile long won = -1;

    /** A request that creates the key may still arrive. Written and read on the event loop, which may have several threads. */
    private volatile boolean mayComeBack;

    public QueuePlace(Caller caller, Contest contest) {
        this.caller = caller;
        this.lease = contest.lease();
        this.own = contest.key();
        this.turn = contest.turn();
        this.loss = new Loss(caller.listening());
        this.steps = new RepeatedTxn(caller);
        this.wait = new TurnWait<>(caller, steps, turn, lease::isAlive, look -> {
            seen = look;
            won = created;
            announce(look);
            return this;
        });
    }

    public ByteString key() {
        return own.key();
    }

    void assign(QueueKey free) {
        own = free;
    }

    public KeptLease lease() {
        return lease;
    }

    public long created() {
        return created;
    }

    public Turn.Look seen() {
        return seen;
    }

    /** Completes on the event loop when the turn comes. If it fails or is cancelled, the place is released. */
    public CompletableFuture<QueuePlace> take(Duration timeout) {
        CompletableFuture<Void> admitted = lease.places().admit(this, own);
        CompletableFuture<QueuePlace> result = wait.limitedTo(timeout, this::leave);
        result.whenComplete((got, failure) -> {
            if (failure != null) {
                leave().whenComplete((done, never) -> givenUp.complete(null));
            }
        });
        admitted.thenRun(this::enqueue);
        return result;
    }

    /** Completes when a wait that has failed has released its place. */
    public CompletableFuture<Void> givenUp() {
        return givenUp;
    }

    /** From now on, a place whose turn has come notices if its key is deleted. Returns this place. */
    public QueuePlace guard() {
        lease.checks().add(this);
        return this;
    }

    /** Whether a place whose turn has come still has it, as far as this client knows. */
    public boolean isHeld() {
        return !left && !loss.hasHappened() && lease.isAlive();
    }

    /** Whether the key was gone before this place was released. */
    public boolean wasDeleted() {
        return deleted;
    }

    public String whyLost() {
        return deleted
                ? "its key was deleted, or its lease was revoked"
                : "its lease has ended, or could not be renewed in time";
    }

    /** Completes on the event loop if the lease ends or the key is gone before the place is released. */
    CompletableFuture<Void> lost() {
        return loss.inner();
    }

    /** Like {@link #lost}, on a thread that the user may block. */
    public CompletableFuture<Void> lostForUser() {
        return loss.outer();
    }

    /** The lease has ended. */
    void end(String why) {
        wait.end(why);
        if (!left) {
            loss.happen();
        }
    }

    void keyIsGone() {
        if (!left) {
            deleted = true;
            var unused = leave(); // otherwise it would keep a later key of its owner from being deleted
            loss.happen();
        }
    }

    /** Completes when the key is deleted, or if another place of this lease still needs it. */
    public CompletableFuture<Void> leave() {
        left = true;
        lease.checks().remove(this);
        return queued.thenCompose(decided -> lease.places().leave(this, this::delete));
    }

    private void enqueue() {
        if (wait.isDone()) {
            queued.complete(null);
            return;
        }
        List<Op> arrival = new ArrayList<>();
        arrival.add(Op.put(key(), own.value(), PutOptions.DEFAULT.lease(lease.id())));
        arrival.add(Op.get(key()));
        arrival.addAll(turn.question(0, 1));
        Txn enqueue = Txn.when(own.isFree()).then(arrival.toArray(Op[]::new)).otherwise(Op.get(key()));
        steps.run(enqueue, wait::isWanted).whenComplete((answer, failure) -> {
            if (answer == null) {
                queued.complete(null);
                refused(failure);
            } else {
                queued(answer);
            }
        });
    }

    private void refused(Throwable failure) {
        boolean leaseIsGone = failure instanceof ClientException known && known.code() == Status.Code.NOT_FOUND;
        if (leaseIsGone) {
            lease.expire(); // first, so that the caller sees a dead lease together with the server's reason
        }
        wait.fail(failure);
        if (leaseIsGone) {
            lease.lose();
        }
    }

    private void queued(TxnResponse answer) {
        List<ResponseOp> reads = answer.getResponsesList();
        List<KeyValue> found =
                reads.get(answer.getSucceeded() ? 1 : 0).getResponseRange().getKvsList();
        if (!found.isEmpty()) {
            created = found.get(0).getCreateRevision();
        }
        queued.complete(null);
        if (!lease.continuesAt(answer.getHeader())) {
            // The key may be one that a restore has brought back, ahead of the present holder.
            lease.expire();
            lease.lose();
        } else if (answer.getSucceeded()) {
            wait.judge(answer, reads.subList(2, reads.size()), created, isMine());
        } else if (found.isEmpty()) {
            wait.end(TurnWait.GONE);
        } else if (found.get(0).getValue().equals(own.value())) {
            wait.look(created, isMine());
        } else {
            rename();
        }
    }

    /** The key existed already, with another value of the same lease. */
    private void rename() {
        Txn rename = Txn.when(isMine()).then(Op.put(key(), own.value(), PutOptions.DEFAULT.lease(lease.id())));
        steps.run(rename, wait::isWanted).whenComplete((answer, failure) -> {
            if (answer == null) {
                wait.fail(failure);
            } else {
                wait.look(created, isMine());
            }
        });
    }

    /** If the turn came at once, nobody can have noticed that this place had to wait. */
    private void announce(Turn.Look look) {
        List<Op> announcement = turn.announcement(key());
        if (look.revision() > created && !announcement.isEmpty()) {
            var unused = steps.run(Txn.when(isMine()).then(announcement.toArray(Op[]::new)), lease::isAlive);
        }
    }

    /** A condition that is true from when the turn has come until the key is gone. */
    public Compare held() {
        return Compare.createRevision(key()).equalTo(won);
    }

    /** A condition that is true as long as the place exists. */
    private Compare isMine() {
        return Compare.createRevision(key()).equalTo(created);
    }

    /** No place of this lease needs the key any more, whichever of them created it. */
    private CompletableFuture<Void> delete() {
        mayComeBack |= steps.mayStillArrive();
        List<Op> farewell = new ArrayList<>(turn.farewell(key()));
        farewell.add(Op.delete(key()));
        if (mayComeBack && own.tombstone() != null) {
            farewell.add(Op.put(own.tombstone(), ByteString.EMPTY, PutOptions.DEFAULT.lease(lease.id())));
        }
        Txn delete = Txn.when(isMine()).then(farewell.toArray(Op[]::new)).otherwise(Op.get(key()));
        return steps.run(delete, lease::isAlive)
                .handle((answer, failure) -> answer)
                .thenCompose(answer -> {
                    if (answer != null
                            && !answer.getSucceeded()
                            && answer.getResponses(0).getResponseRange().getKvsCount() > 0) {
                        created = answer.getResponses(0)
                                .getResponseRange()
                                .getKvs(0)
                                .getCreateRevision();
                        return delete();
                    }
                    boolean inDoubt = steps.mayStillArrive(); // an earlier attempt may have deleted the key
                    mayComeBack |= inDoubt;
                    if (answer != null && !answer.getSucceeded() && !inDoubt) {
                        deleted = true;
                    }
                    sweepLater();
                    return CompletableFuture.completedFuture(null);
                });
    }

    /** For the case that a request that was not answered may still arrive and create the key again. */
    private void sweepLater() {
        mayComeBack |= steps.mayStillArrive();
        boolean needed = mayComeBack;
        mayComeBack = false;
        if (needed && lease.isAlive()) {
            var unused = caller.channels().later(LATE_NANOS, this::sweep);
        }
    }

    private void sweep() {
        if (own.tombstone() == null) {
            lease.places().enter(this).thenRun(this::leave);
        } else {
            var unused = steps.run(Txn.of(Op.delete(own.tombstone())), lease::isAlive);
        }
    }
}
