package io.lockstep.client.internal.queue;

import com.google.protobuf.ByteString;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.Compare;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Txn;
import io.lockstep.client.WorkQueue;
import io.lockstep.client.internal.call.IdempotentTxnRetrier;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.lock.KeptAliveLease;
import io.lockstep.client.internal.once.ExpiryTimerLease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A consumer's claim on a queue item, and the ways to end the claim. Each of these writes requires that the claim's key
 * has not changed since it was written, so the write happens at most once and can be retried as long as the lease is
 * alive. The futures complete on the event loop.
 *
 * @param claimed the revision that wrote the claim
 */
public record ItemClaim(RpcCaller caller, QueueKeyLayout keys, KeptAliveLease lease, ByteString id, long claimed) {
    /** Returns a condition that is true as long as the consumer holds the item. */
    public Compare isHeld() {
        return Compare.modRevision(keys.claim(id)).equalTo(claimed);
    }

    /** Returns the operations that remove the item from the queue. */
    public Op[] removal() {
        return new Op[] {Op.delete(keys.item(id)), Op.delete(keys.claim(id)), Op.delete(KeyRange.prefix(keys.about(id)))
        };
    }

    CompletableFuture<TxnResponse> finish() {
        return end(Txn.when(isHeld()).then(removal()));
    }

    /** Releases the item, so that other consumers can take it at once. */
    CompletableFuture<TxnResponse> release() {
        return end(Txn.when(isHeld()).then(Op.delete(keys.claim(id))));
    }

    /** Like {@link #release}, but this claim does not count as an attempt. */
    CompletableFuture<TxnResponse> refund() {
        Op refund = Op.put(keys.about(id, QueueKeyLayout.About.REFUNDS), ByteString.EMPTY);
        return end(Txn.when(isHeld()).then(Op.delete(keys.claim(id)), refund))
                .exceptionallyCompose(failure -> release());
    }

    /**
     * Releases the item after a delay. The claim moves to a lease that is never renewed, so the item comes back even if
     * no client is running. If the move fails, the item is released at once, since the consumer's own lease may live
     * for months.
     */
    CompletableFuture<TxnResponse> postpone(Duration delay) {
        if (delay.isZero()) {
            return release();
        }
        return ExpiryTimerLease.grant(caller, delay)
                .thenCompose(timer -> end(Txn.when(isHeld()).then(delay(keys, id, timer))))
                .exceptionallyCompose(failure -> release());
    }

    /** Returns the operation that keeps consumers away from an item until this lease ends. */
    public static Op delay(QueueKeyLayout keys, ByteString id, long timer) {
        return Op.put(keys.claim(id), ByteString.copyFromUtf8("delayed"), PutOptions.DEFAULT.lease(timer));
    }

    /** Moves the item to the end of the dead letters. */
    CompletableFuture<TxnResponse> moveToDeadLetters(ByteString value, WorkQueue.Failure failure) {
        QueueKeyLayout dead = keys.deadLetters();
        ByteString deadId = QueueKeyLayout.newId(claimed);
        return end(Txn.when(isHeld())
                .then(removal())
                .then(
                        Op.put(dead.item(deadId), value),
                        Op.put(dead.about(deadId, QueueKeyLayout.About.FAILURE), ClaimedItem.encode(failure))));
    }

    private CompletableFuture<TxnResponse> end(Txn txn) {
        return new IdempotentTxnRetrier(caller).run(txn, lease::isAlive);
    }
}
