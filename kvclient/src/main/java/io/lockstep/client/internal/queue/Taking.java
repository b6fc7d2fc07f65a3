package io.lockstep.client.internal.queue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Compare;
import io.lockstep.client.GetOptions;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.RepeatedTxn;
import io.lockstep.client.internal.lock.Contest;
import io.lockstep.client.internal.lock.KeptLease;
import io.lockstep.client.internal.lock.QueuePlace;
import io.lockstep.client.internal.once.Mark;
import io.lockstep.client.internal.once.OnceCaller;
import io.lockstep.client.internal.stream.NextChange;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One call that takes an item from a queue. It reads which items are free, and claims the first of them that is still free
 * when the transaction happens. So takers that call at the same time get different items, without trying again.
 *
 * <p>If there is no free item, takers wait for a semaphore with one permit. Only its holder watches the queue, so a new item
 * wakes one taker of all.
 */
public final class Taking {
    /** How many items a claim names. Each is a transaction inside the one before, of which a server allows some forty. */
    private static final int CANDIDATES = 16;

    /** How long a step that has begun in time may take after that. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final OnceCaller once;
    private final Caller caller;
    private final QueueKeys keys;
    private final KeptLease lease;
    private final long endNanos;
    private final RepeatedTxn reads;
    private final CompletableFuture<Optional<Taken>> result = new CompletableFuture<>();

    /** What this taker has in the semaphore; null: it does not wait. Written and read on the event loop. */
    private volatile @Nullable QueuePlace first;

    /**
     * An item that belongs to the taker.
     *
     * @param claimed the revision that created the claim
     */
    public record Taken(ByteString id, ByteString value, long claimed) {}

    private Taking(OnceCaller once, QueueKeys keys, KeptLease lease, Duration patience) {
        this.once = once;
        this.caller = once.caller();
        this.keys = keys;
        this.lease = lease;
        this.endNanos = System.nanoTime() + patience.toNanos();
        this.reads = new RepeatedTxn(caller);
    }

    /** Completes on the event loop; empty: no item came in time. If it is cancelled, no item stays with the taker. */
    public static CompletableFuture<Optional<Taken>> start(
            OnceCaller once, QueueKeys keys, KeptLease lease, Duration patience) {
        Taking taking = new Taking(once, keys, lease, patience);
        taking.endAtLast();
        taking.look(CANDIDATES);
        return taking.result;
    }

    private long leftNanos() {
        return endNanos - System.nanoTime();
    }

    private boolean isWanted() {
        return !result.isDone() && lease.isAlive() && leftNanos() > 0;
    }

    private void look(long limit) {
        if (result.isDone()) {
            return;
        }
        if (!lease.isAlive()) {
            fail(Status.Code.FAILED_PRECONDITION, "the lease has ended");
            return;
        }
        GetOptions names = GetOptions.DEFAULT.withPrefix().keysOnly();
        Txn question = Txn.of(Op.get(keys.claims(), names), Op.get(keys.items(), names.limit(limit)));
        reads.run(question, this::isWanted).whenComplete((answer, failure) -> {
            if (answer == null) {
                result.completeExceptionally(failure);
            } else {
                choose(answer);
            }
        });
    }

    private void choose(TxnResponse answer) {
        Set<ByteString> claimed = new HashSet<>(ids(answer.getResponses(0).getResponseRange(), keys.claims()));
        RangeResponse items = answer.getResponses(1).getResponseRange();
        List<ByteString> free = ids(items, keys.items()).stream()
                .filter(id -> !claimed.contains(id))
                .limit(CANDIDATES)
                .toList();
        if (!free.isEmpty()) {
            claim(free);
        } else if (items.getMore()) {
            look(claimed.size() + CANDIDATES);
        } else if (first == null) {
            queueUp();
        } else {
            await(answer.getHeader().getRevision() + 1);
        }
    }

    private static List<ByteString> ids(RangeResponse found, ByteString start) {
        return found.getKvsList().stream()
                .map(each -> each.getKey().substring(start.size()))
                .toList();
    }

    private void claim(List<ByteString> free) {
        once.run(keys.marks(), mark -> Txn.when(mark.isUnchanged()).then(Op.txn(claim(free, mark))), this::isWanted)
                .whenComplete((mark, failure) -> {
                    if (mark == null) {
                        result.completeExceptionally(failure);
                    } else if (mark.isEmpty() || mark.get().getValue().isEmpty()) {
                        look(CANDIDATES); // others have taken all of them
                    } else {
                        fetch(mark.get().getValue(), mark.get().getModRevision());
                    }
                });
    }

    /** Claims the first of these that exists and is free, and notes its id in the mark. */
    private Txn claim(List<ByteString> free, Mark mark) {
        if (free.isEmpty()) {
            return Txn.of(mark.change(ByteString.EMPTY));
        }
        ByteString id = free.get(0);
        return Txn.when(Compare.exists(keys.item(id)), Compare.missing(keys.claim(id)))
                .then(Op.put(keys.claim(id), ByteString.EMPTY, PutOptions.DEFAULT.lease(lease.id())), mark.change(id))
                .otherwise(Op.txn(claim(free.subList(1, free.size()), mark)));
    }

    private void fetch(ByteString id, long claimed) {
        Txn question = Txn.when(isHeld(keys, id, claimed)).then(Op.get(keys.item(id)));
        reads.run(question, lease::isAlive).whenComplete((answer, failure) -> {
            if (answer == null) {
                result.completeExceptionally(failure);
                var unused = release(caller, keys, lease, id, claimed);
            } else if (!answer.getSucceeded()) {
                look(CANDIDATES); // the lease has ended, or somebody has deleted the claim
            } else {
                KeyValue item = answer.getResponses(0).getResponseRange().getKvs(0);
                if (!result.complete(Optional.of(new Taken(id, item.getValue(), claimed)))) {
                    var unused = release(caller, keys, lease, id, claimed);
                }
            }
        });
    }

    /** A condition that is true as long as the taker has the item. */
    public static Compare isHeld(QueueKeys keys, ByteString id, long claimed) {
        return Compare.createRevision(keys.claim(id)).equalTo(claimed);
    }

    /** Lets others take the item. */
    public static CompletableFuture<TxnResponse> release(
            Caller caller, QueueKeys keys, KeptLease lease, ByteString id, long claimed) {
        Txn release = Txn.when(isHeld(keys, id, claimed)).then(Op.delete(keys.claim(id)));
        return new RepeatedTxn(caller).run(release, lease::isAlive);
    }

    private void queueUp() {
        long left = leftNanos();
        if (left <= 0) {
            result.complete(Optional.empty());
            return;
        }
        CompletableFuture<QueuePlace> place =
                Contest.permit(keys.takers(), 1, lease).enter(caller, Duration.ofNanos(left));
        result.whenComplete((item, failure) -> place.cancel(false));
        place.whenComplete((lock, failure) -> {
            if (lock != null) {
                first = lock;
                result.whenComplete((item, over) -> {
                    var unused = lock.leave();
                });
                after(leftNanos(), () -> result.complete(Optional.empty()));
                look(CANDIDATES);
            } else if (leftNanos() <= 0) {
                result.complete(Optional.empty());
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    /** Ends with the client, or if the cluster does not answer. */
    private void endAtLast() {
        Runnable closing = () -> fail(Status.Code.CANCELLED, "the client was closed");
        caller.channels().register(closing);
        result.whenComplete((item, failure) -> caller.channels().unregister(closing));
        after(
                leftNanos() + GRACE_NANOS,
                () -> fail(Status.Code.DEADLINE_EXCEEDED, "the cluster did not say in time whether there is an item"));
    }

    private void after(long nanos, Runnable end) {
        ScheduledFuture<?> timer = caller.channels().later(Math.max(0, nanos), end);
        if (timer != null) {
            result.whenComplete((item, failure) -> timer.cancel(false));
        }
    }

    private void fail(Status.Code code, String why) {
        if (!result.isDone()) {
            result.completeExceptionally(caller.refusal(code, why));
        }
    }

    private void await(long fromRevision) {
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(keys.watched().key())
                .setRangeEnd(keys.watched().end())
                .setStartRevision(fromRevision)
                .build();
        NextChange.await(
                caller,
                request,
                this::matters,
                result,
                () -> look(CANDIDATES),
                reason -> fail(Status.Code.FAILED_PRECONDITION, reason));
    }

    /** A new item, one that has come back, or the end of this taker's own place. */
    private boolean matters(Event event) {
        ByteString key = event.getKv().getKey();
        if (event.getType() == Event.EventType.PUT) {
            return key.startsWith(keys.items());
        }
        return key.startsWith(keys.claims()) || (first != null && key.equals(first.key()));
    }
}
