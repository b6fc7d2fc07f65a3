package io.lockstep.client.internal.queue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.client.Compare;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.DurationClamp;
import io.lockstep.client.internal.call.IdempotentTxnRetrier;
import io.lockstep.client.internal.call.PendingOperation;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.lock.AcquireRequest;
import io.lockstep.client.internal.lock.KeptAliveLease;
import io.lockstep.client.internal.lock.LockQueueEntry;
import io.lockstep.client.internal.once.ExactlyOnceCaller;
import io.lockstep.client.internal.once.IdempotencyKey;
import io.lockstep.client.internal.stream.OneShotWatch;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One call that takes an item from a queue. It reads which items are free, and then claims the first of them that is
 * still free when its transaction is applied. So concurrent consumers get different items without retrying.
 *
 * <p>If no item is free, consumers wait at a semaphore with one permit. Only the holder of the permit watches the
 * queue, so a new item wakes only one consumer.
 */
public final class DequeueCall {
    /**
     * How many items one claiming transaction tries. Each try is nested in the previous one, and a server allows a
     * nesting depth of about 40.
     */
    static final int CANDIDATES = 16;

    /** How long a request that was sent before the timeout may run past it, unless the client's timeout is longer. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Source source;
    private final ExactlyOnceCaller once;
    private final RpcCaller caller;
    private final QueueKeyLayout keys;
    private final KeptAliveLease lease;
    private final long endNanos;
    private final IdempotentTxnRetrier reads;
    private final PendingOperation<Optional<ClaimedItem>> operation;
    private final CompletableFuture<Optional<ClaimedItem>> result;

    /** This consumer's permit of the semaphore, or null until it has the permit. Used on the event loop. */
    private volatile @Nullable LockQueueEntry first;

    private DequeueCall(Source source, KeptAliveLease lease, Duration timeout) {
        this.source = source;
        this.once = source.once();
        this.caller = once.caller();
        this.keys = source.keys();
        this.lease = lease;
        this.endNanos = System.nanoTime() + DurationClamp.nanos(timeout);
        this.reads = new IdempotentTxnRetrier(caller);
        this.operation = PendingOperation.start(caller);
        this.result = operation.result();
    }

    /**
     * The state of one queue handle.
     *
     * @param cursor the id of the first free item at the last search. It is only a hint, shared by callers and the
     *     event loop
     */
    public record Source(ExactlyOnceCaller once, QueueKeyLayout keys, AtomicReference<ByteString> cursor) {
        public Source(ExactlyOnceCaller once, QueueKeyLayout keys) {
            this(once, keys, new AtomicReference<>(ByteString.EMPTY));
        }
    }

    /**
     * Completes on the event loop with an item, or empty if none came in time. If the future is cancelled, any claimed
     * item is released.
     */
    public static CompletableFuture<Optional<ClaimedItem>> start(
            Source source, KeptAliveLease lease, Duration timeout) {
        DequeueCall dequeueCall = new DequeueCall(source, lease, timeout);
        dequeueCall.failIfUnanswered();
        dequeueCall.look();
        return dequeueCall.result;
    }

    private long leftNanos() {
        return endNanos - System.nanoTime();
    }

    private boolean isWanted() {
        return !result.isDone() && lease.isAlive() && leftNanos() > 0;
    }

    private void look() {
        look(new FreeItemSearch(keys, Objects.requireNonNull(source.cursor().get()), CANDIDATES));
    }

    private void look(FreeItemSearch search) {
        if (result.isDone()) {
            return;
        }
        if (!lease.isAlive()) {
            operation.fail(Status.Code.FAILED_PRECONDITION, "the lease has ended");
            return;
        }
        reads.run(search.readTxn(), this::isWanted).whenComplete((answer, failure) -> {
            if (answer == null) {
                result.completeExceptionally(failure);
            } else {
                search.next(answer).ifPresentOrElse(this::look, () -> choose(search, answer));
            }
        });
    }

    private void choose(FreeItemSearch search, TxnResponse answer) {
        source.cursor().set(search.cursor(answer));
        List<ByteString> free = search.free(answer);
        if (!free.isEmpty()) {
            claim(free);
        } else if (first == null) {
            queueUp();
        } else {
            await(answer.getHeader().getRevision() + 1);
        }
    }

    private void claim(List<ByteString> free) {
        once.run(
                        keys.idempotencyKeys(),
                        idempotencyKey ->
                                Txn.when(idempotencyKey.isUnchanged()).then(Op.txn(claim(free, idempotencyKey))),
                        this::isWanted)
                .whenComplete((outcome, failure) -> {
                    if (outcome == null) {
                        result.completeExceptionally(failure);
                    } else if (outcome.note().isEmpty()) {
                        look(); // other consumers have taken all candidates
                    } else {
                        fetch(new ItemClaim(caller, keys, lease, outcome.note(), outcome.revision()));
                    }
                });
    }

    /**
     * Returns a transaction that claims the first candidate that exists and is free, and writes that item's id into the
     * idempotency key.
     */
    private Txn claim(List<ByteString> free, IdempotencyKey idempotencyKey) {
        if (free.isEmpty()) {
            return Txn.of(idempotencyKey.change(ByteString.EMPTY));
        }
        ByteString id = free.get(0);
        return Txn.when(Compare.exists(keys.item(id)), Compare.missing(keys.claim(id)))
                .then(
                        Op.put(keys.claim(id), ByteString.EMPTY, PutOptions.DEFAULT.lease(lease.id())),
                        Op.put(keys.about(id, QueueKeyLayout.About.CLAIMS), ByteString.EMPTY),
                        idempotencyKey.change(id))
                .otherwise(Op.txn(claim(free.subList(1, free.size()), idempotencyKey)));
    }

    private void fetch(ItemClaim itemClaim) {
        reads.run(ClaimedItem.readTxn(itemClaim), lease::isAlive).whenComplete((answer, failure) -> {
            if (answer == null) {
                result.completeExceptionally(failure);
                itemClaim.refund();
                return;
            }
            Optional<ClaimedItem> claimed = ClaimedItem.of(itemClaim, answer);
            if (claimed.isEmpty()) {
                // The claim is gone: the lease has ended, or somebody has deleted the claim or the item.
                itemClaim.release().whenComplete((released, over) -> look());
            } else if (!result.complete(claimed)) {
                itemClaim.refund();
            }
        });
    }

    private void queueUp() {
        long left = leftNanos();
        if (left <= 0) {
            result.complete(Optional.empty());
            return;
        }
        CompletableFuture<LockQueueEntry> entry =
                AcquireRequest.permit(keys.takers(), 1, lease).enter(caller, Duration.ofNanos(left));
        result.whenComplete((item, failure) -> entry.cancel(false));
        entry.whenComplete((lock, failure) -> {
            if (lock != null) {
                first = lock;
                result.whenComplete((item, over) -> {
                    lock.leave();
                });
                operation.after(leftNanos(), () -> result.complete(Optional.empty()));
                look();
            } else if (leftNanos() <= 0) {
                result.complete(Optional.empty());
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    private void failIfUnanswered() {
        long graceNanos = Math.max(GRACE_NANOS, DurationClamp.nanos(caller.timeout()));
        String why = "the cluster did not answer in time, so it is unknown whether the queue has an item";
        operation.after(leftNanos() + graceNanos, () -> operation.fail(Status.Code.DEADLINE_EXCEEDED, why));
    }

    private void await(long fromRevision) {
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(keys.watched().key())
                .setRangeEnd(keys.watched().end())
                .setStartRevision(fromRevision)
                .build();
        OneShotWatch.await(
                caller,
                request,
                this::matters,
                result,
                () -> look(),
                reason -> operation.fail(Status.Code.FAILED_PRECONDITION, reason));
    }

    /** Whether the event is a new item, a released item, or the loss of this consumer's permit. */
    private boolean matters(Event event) {
        ByteString key = event.getKv().getKey();
        if (event.getType() == Event.EventType.PUT) {
            return key.startsWith(keys.items());
        }
        return key.startsWith(keys.claims()) || (first != null && key.equals(first.key()));
    }
}
