package io.lockstep.client.internal.queue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Op;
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
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call that takes an item from a queue. It reads which items are free, and then claims the first of them that is
 * still free when its transaction is applied. So up to {@link #CANDIDATES} concurrent consumers get different items
 * without retrying. The {@link ClaimLimiter} keeps the consumers of one handle within that number.
 *
 * <p>If no item is free, consumers wait at a semaphore with one permit. Only the holder of the permit watches the
 * queue, so a new item wakes only one consumer. A consumer that has lost all its candidates to others waits there too.
 * So surplus consumers make no calls, and return one at a time.
 */
public final class DequeueCall {
    /**
     * How many items one claiming transaction tries. Each try is nested in the previous one, and a server allows a
     * nesting depth of about 40.
     */
    static final int CANDIDATES = 16;

    /** How long a request that was sent before the timeout may run past it, unless the client's timeout is longer. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Source source;
    private final ExactlyOnceCaller once;
    private final RpcCaller caller;
    private final QueueKeyLayout keys;
    private final KeptAliveLease lease;
    private final long endNanos;
    private final IdempotentTxnRetrier reads;
    private final PendingOperation<Optional<ClaimedItem>> operation;
    private final CompletableFuture<Optional<ClaimedItem>> result;

    /** The number of claims that have failed since the last search that found no free item. Used on the event loop. */
    private final AtomicInteger conflicts = new AtomicInteger();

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
    public record Source(
            ExactlyOnceCaller once, QueueKeyLayout keys, AtomicReference<ByteString> cursor, ClaimLimiter limiter) {
        public Source(ExactlyOnceCaller once, QueueKeyLayout keys) {
            this(once, keys, new AtomicReference<>(ByteString.EMPTY), new ClaimLimiter());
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
        if (source.limiter().enter(dequeueCall)) {
            dequeueCall.findFreeItem();
        }
        dequeueCall.result.whenComplete((item, failure) -> dequeueCall.admitNext());
        return dequeueCall.result;
    }

    private void admitNext() {
        // Use a new task. If the lease has ended, each consumer leaves at once, and the stack would overflow.
        source.limiter().leave(this).ifPresent(next -> caller.balancer().schedule(0, next::findFreeItem));
    }

    private long leftNanos() {
        return endNanos - System.nanoTime();
    }

    private boolean isWanted() {
        return !result.isDone() && lease.isAlive() && leftNanos() > 0;
    }

    private void findFreeItem() {
        findFreeItem(
                new FreeItemSearch(keys, Objects.requireNonNull(source.cursor().get())));
    }

    private void findFreeItem(FreeItemSearch search) {
        if (result.isDone()) {
            return;
        }
        if (!lease.isAlive()) {
            operation.fail(Status.Code.FAILED_PRECONDITION, "the lease has ended");
            return;
        }
        reads.run(search.readTxn(), this::isWanted).whenComplete((response, failure) -> {
            if (response == null) {
                result.completeExceptionally(failure);
            } else {
                search.next(response).ifPresentOrElse(this::findFreeItem, () -> choose(search, response));
            }
        });
    }

    private void choose(FreeItemSearch search, TxnResponse response) {
        source.cursor().set(search.cursor(response));
        List<ByteString> free = search.free(response);
        if (!free.isEmpty()) {
            claim(txns -> txns.firstFree(free), this::fetch);
            return;
        }
        conflicts.set(0);
        if (leftNanos() <= 0) {
            result.complete(Optional.empty());
        } else if (first == null) {
            queueUp();
        } else {
            await(first, response.getHeader().getRevision() + 1);
        }
    }

    /** @param won continues if the transaction has claimed an item */
    private void claim(Function<ClaimTxns, Txn> txn, Consumer<ItemClaim> won) {
        long startNanos = System.nanoTime();
        Function<IdempotencyKey, Txn> form = idempotencyKey -> Txn.when(idempotencyKey.isUnchanged())
                .then(Op.txn(txn.apply(new ClaimTxns(keys, lease.id(), idempotencyKey))));
        once.run(keys.idempotencyKeys(), form, this::isWanted).whenComplete((outcome, failure) -> {
            admitNext();
            if (outcome == null) {
                result.completeExceptionally(failure);
            } else if (outcome.note().isEmpty()) {
                lost(System.nanoTime() - startNanos);
            } else {
                won.accept(new ItemClaim(caller, keys, lease, outcome.note(), outcome.revision()));
            }
        });
    }

    /** Continues after other consumers have taken all candidates. */
    private void lost(long claimNanos) {
        int losses = conflicts.incrementAndGet();
        if (first != null) {
            findFreeItem();
        } else if (leftNanos() > 0) {
            queueUp();
        } else {
            // There is no time to wait for the permit, but the call must not end while an item may be free.
            // The pause is random, and grows fourfold with each loss.
            long longest = Math.min(claimNanos << Math.min(2 * losses, 16), LONGEST_PAUSE_NANOS);
            operation.after(ThreadLocalRandom.current().nextLong(longest + 1), this::findFreeItem);
        }
    }

    private void fetch(ItemClaim itemClaim) {
        reads.run(ClaimedItem.readTxn(itemClaim), lease::isAlive).whenComplete((response, failure) -> {
            if (response == null) {
                result.completeExceptionally(failure);
                itemClaim.refund();
                return;
            }
            Optional<ClaimedItem> claimed = ClaimedItem.of(itemClaim, response);
            if (claimed.isEmpty()) {
                // The claim is gone: the lease has ended, or somebody has deleted the claim or the item.
                itemClaim.release().whenComplete((released, over) -> findFreeItem());
            } else {
                deliver(claimed.get());
            }
        });
    }

    private void deliver(ClaimedItem item) {
        if (!result.complete(Optional.of(item))) {
            item.itemClaim().refund();
        }
    }

    private void queueUp() {
        admitNext();
        CompletableFuture<LockQueueEntry> entry = AcquireRequest.permit(keys.takers(), 1, lease)
                .enter(caller, Duration.ofNanos(Math.max(0, leftNanos())));
        result.whenComplete((item, failure) -> entry.cancel(false));
        entry.whenComplete((lock, failure) -> {
            if (lock != null) {
                first = lock;
                result.whenComplete((item, over) -> {
                    lock.leave();
                });
                operation.after(leftNanos(), this::endUnlessItemsAreFree);
                findFreeItem();
            } else if (leftNanos() <= 0) {
                endUnlessItemsAreFree();
                findFreeItem();
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    /** Handles the timeout. A consumer that has lost a claim continues, since its last search has found free items. */
    private void endUnlessItemsAreFree() {
        if (conflicts.get() == 0) {
            result.complete(Optional.empty());
        }
    }

    private void failIfUnanswered() {
        long graceNanos = Math.max(GRACE_NANOS, DurationClamp.nanos(caller.timeout()));
        String why = "the cluster did not answer in time, so it is unknown whether the queue has an item";
        operation.after(leftNanos() + graceNanos, () -> operation.fail(Status.Code.DEADLINE_EXCEEDED, why));
    }

    private void await(LockQueueEntry permit, long fromRevision) {
        FreeItemWatch watch = new FreeItemWatch(keys, permit.key());
        OneShotWatch.await(
                caller,
                watch.request(fromRevision),
                watch::endsWait,
                result,
                () -> watch.newItem()
                        .filter(item -> lease.isAlive())
                        .ifPresentOrElse(item -> claimNew(item, permit), this::findFreeItem),
                reason -> operation.fail(Status.Code.FAILED_PRECONDITION, reason));
    }

    private void claimNew(KeyValue item, LockQueueEntry permit) {
        claim(txns -> txns.newItem(item, permit.key()), itemClaim -> {
            permit.noteDeletedByOwner();
            deliver(ClaimedItem.ofNew(itemClaim, item.getValue()));
        });
    }
}
