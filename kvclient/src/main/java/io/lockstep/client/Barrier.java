package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.IdempotentTxnRetrier;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.lock.AcquireRequest;
import io.lockstep.client.internal.lock.AcquireWaitLoop;
import io.lockstep.client.internal.lock.BarrierRule;
import io.lockstep.client.internal.lock.LockQueueEntry;
import io.lockstep.client.internal.lock.MutualExclusionRule;
import io.lockstep.client.internal.lock.WaiterKeyLayout;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A double barrier, with which a fixed number of parties start and finish a task together. {@link #enter} returns once
 * that many parties are waiting, and {@link #leave} returns once all of them have left. The barrier can then be used
 * again. Surplus parties form the next group, which enters after the previous group has left.
 *
 * <p>A party that gives up, or whose lease ends, no longer counts. If that happens just as the barrier opens, the
 * others enter without it.
 *
 * <p>Each party needs its own {@code Barrier} object, but parties may share a lease. All must specify the same number
 * of parties: a party that finds others waiting for another number is refused.
 */
public final class Barrier {
    private final RpcCaller caller;
    private final BarrierRule barrierRule;
    private final LongConsumer revisionObserver;

    /** Null while this party is neither waiting nor inside. Guarded by this. */
    private @Nullable Party party;

    /** @param entered completes when the party enters */
    private record Party(LockQueueEntry entry, CompletableFuture<Barrier> entered) {
        boolean isInside() {
            return entered.isDone() && !entered.isCompletedExceptionally();
        }
    }

    Barrier(RpcCaller caller, ByteString name, int parties, LongConsumer revisionObserver) {
        if (parties < 1) {
            throw new IllegalArgumentException("a barrier needs at least one party, not " + parties);
        }
        this.caller = caller;
        this.barrierRule = new BarrierRule(new WaiterKeyLayout(name), parties);
        this.revisionObserver = revisionObserver;
    }

    /**
     * Blocks until enough parties have arrived.
     *
     * @param lease this party no longer counts once the lease ends
     * @param timeout how long to wait; giving up afterwards takes at most a few more seconds
     * @throws Busy if too few parties have arrived in time
     * @throws IllegalStateException if this party is already waiting or inside
     */
    public void enter(Lease lease, Duration timeout) {
        requireNonNull(timeout, "timeout");
        BlockingCallAdapter.refuseEventLoop();
        Party arrived = arrive(lease, timeout);
        try {
            BlockingCallAdapter.await(arrived::entered);
        } catch (ClientException failure) {
            // Wait until this party's key is deleted, so that the other parties don't count it twice if the caller
            // retries.
            BlockingCallAdapter.awaitRelease(arrived.entry().givenUp());
            throw failure;
        } catch (CancellationException interrupted) {
            arrived.entered().cancel(false);
            throw interrupted;
        }
    }

    /**
     * Leaves the barrier, and blocks until the other parties of the group have left or lost their leases.
     *
     * @param timeout how long to wait for the others; this party leaves in any case
     * @throws Busy if others are still inside after the timeout
     * @throws IllegalStateException if this party is not inside
     */
    public void leave(Duration timeout) {
        requireNonNull(timeout, "timeout");
        BlockingCallAdapter.await(() -> leaveInner(timeout));
    }

    /**
     * Like {@link #enter}, but returns a future that completes with this barrier. Cancelling it withdraws the party.
     */
    public CompletableFuture<Barrier> enterAsync(Lease lease, Duration timeout) {
        requireNonNull(timeout, "timeout");
        return caller.callbacks().delivery().of(arrive(lease, timeout).entered(), entered -> entered, Barrier::abandon);
    }

    /** Like {@link #leave}, but returns a future that completes with this barrier. */
    public CompletableFuture<Barrier> leaveAsync(Duration timeout) {
        requireNonNull(timeout, "timeout");
        return caller.forUser(leaveInner(timeout));
    }

    private synchronized Party arrive(Lease lease, Duration timeout) {
        if (party != null && !party.entered().isCompletedExceptionally()) {
            throw new IllegalStateException(
                    "this party is already waiting at the barrier or has entered it: leave first, or use a"
                            + " separate Barrier for each party");
        }
        LockQueueEntry entry = new LockQueueEntry(caller, AcquireRequest.party(barrierRule, lease.kept()));
        Party arrived = new Party(entry, Futures.map(entry.take(timeout), entered -> {
            revisionObserver.accept(entered.seen().revision());
            return this;
        }));
        party = arrived;
        return arrived;
    }

    private synchronized @Nullable Party outside() {
        Party was = party;
        if (was == null || !was.isInside()) {
            return null;
        }
        party = null;
        return was;
    }

    /** Leaves without waiting. */
    private void abandon() {
        Party was = outside();
        if (was != null) {
            was.entry().leave();
        }
    }

    private CompletableFuture<Barrier> leaveInner(Duration timeout) {
        Party was = outside();
        if (was == null) {
            throw new IllegalStateException("this party is not inside the barrier");
        }
        AcquireWaitLoop<Barrier> others = new AcquireWaitLoop<>(
                caller,
                new IdempotentTxnRetrier(caller),
                MutualExclusionRule.of(barrierRule.layout(), "others were still inside", WaiterKeyLayout.Kind.PARTY),
                () -> true,
                queueState -> {
                    revisionObserver.accept(queueState.revision());
                    return this;
                });
        CompletableFuture<Barrier> left = others.limitedTo(timeout);
        long newest = BarrierRule.newestInside(was.entry().seen());
        was.entry().leave().thenRun(() -> others.readQueue(newest + 1));
        return left;
    }
}
