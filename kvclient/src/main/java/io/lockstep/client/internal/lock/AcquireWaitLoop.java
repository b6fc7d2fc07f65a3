package io.lockstep.client.internal.lock;

import io.grpc.Status;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.client.Busy;
import io.lockstep.client.Compare;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.AttemptFailure;
import io.lockstep.client.internal.call.DurationClamp;
import io.lockstep.client.internal.call.IdempotentTxnRetrier;
import io.lockstep.client.internal.call.PendingOperation;
import io.lockstep.client.internal.call.RpcCaller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Waits for an {@link AcquireRule}: reads the queue, waits until a blocking key changes, and reads again. Each request is
 * idempotent, so it is retried when a member or a leader is lost.
 *
 * <p>The timeout ends only the waiting for other participants. If a read is in flight at the timeout, its response still
 * counts; otherwise one last read is made. So a free lock is acquired even with a timeout of zero, and {@link Busy} is
 * always based on a response from the cluster. If that response takes longer than the client's timeout, the wait ends with
 * another failure.
 *
 * @param <R> the caller's result when its turn comes
 */
public final class AcquireWaitLoop<R> {
    static final String GONE = "the place in the queue is gone: its lease has ended, or somebody deleted its key";

    private final RpcCaller caller;
    private final IdempotentTxnRetrier steps;
    private final AcquireRule rule;
    private final Function<AcquireRule.QueueState, R> won;
    private final BooleanSupplier isPossible;
    private final PendingOperation<R> operation;
    private final KeyChangeWait changeWait;

    /** Written by the caller's thread before the first read, and read on the event loop, as is {@code withdraw}. */
    private volatile Duration timeout = Duration.ZERO;

    private volatile Supplier<CompletableFuture<Void>> withdraw = () -> CompletableFuture.completedFuture(null);

    /**
     * @param isPossible whether the turn can still come
     * @param won creates the caller's result, on the event loop
     */
    public AcquireWaitLoop(
            RpcCaller caller,
            IdempotentTxnRetrier steps,
            AcquireRule rule,
            BooleanSupplier isPossible,
            Function<AcquireRule.QueueState, R> won) {
        this.caller = caller;
        this.steps = steps;
        this.rule = rule;
        this.isPossible = isPossible;
        this.won = won;
        this.operation = PendingOperation.start(caller);
        this.changeWait = new KeyChangeWait(caller);
        operation.result().whenComplete((got, failure) -> changeWait.end());
    }

    /** Starts the timeout, and returns the future that completes on the event loop when the turn comes. */
    public CompletableFuture<R> limitedTo(Duration limit) {
        timeout = DurationClamp.bounded(limit);
        if (timeout.isZero()) {
            timeIsUp();
        } else {
            operation.after(timeout.toNanos(), this::timeIsUp);
        }
        return operation.result();
    }

    /**
     * @param first withdraws from the queue. It completes before the caller gets {@link Busy}, so that no participant
     *     waits for a caller that has given up
     */
    CompletableFuture<R> limitedTo(Duration limit, Supplier<CompletableFuture<Void>> first) {
        withdraw = first;
        return limitedTo(limit);
    }

    private void timeIsUp() {
        operation.after(caller.timeout().toNanos(), () -> operation.failUnanswered(steps.lastFailure()));
        changeWait.end();
    }

    /** Ends the wait, if the turn has not come yet. */
    void end(String why) {
        operation.fail(Status.Code.CANCELLED, why);
    }

    void fail(@Nullable Throwable failure) {
        operation.result().completeExceptionally(failure);
    }

    boolean isDone() {
        return operation.isDone();
    }

    /** Whether a failed request should be retried. */
    boolean isWanted() {
        return !operation.isDone() && isPossible.getAsBoolean();
    }

    /**
     * Reads the lock's queue, and does what the {@link AcquireRule} decides.
     *
     * @param conditions comparisons that are true while this participant is still in the queue
     */
    public void readQueue(long created, Compare... conditions) {
        if (operation.isDone()) {
            return;
        }
        Txn question = Txn.when(conditions).then(rule.queueReads(created));
        steps.run(question, this::isWanted).whenComplete((response, failure) -> {
            if (response == null) {
                fail(failure);
            } else if (!response.getSucceeded()) {
                end(GONE);
            } else {
                judge(response, response.getResponsesList(), created, conditions);
            }
        });
    }

    /**
     * @param reads the part of the response that holds the results of {@link AcquireRule#queueReads}
     */
    void judge(TxnResponse response, List<ResponseOp> reads, long created, Compare... conditions) {
        List<RangeResponse> found =
                reads.stream().map(ResponseOp::getResponseRange).toList();
        judge(new AcquireRule.QueueState(response.getHeader().getRevision(), found), created, conditions);
    }

    private void judge(AcquireRule.QueueState queueState, long created, Compare... conditions) {
        long revision = queueState.revision();
        Runnable again = () -> readQueue(created, conditions);
        AcquireRule.Verdict verdict = rule.decide(created, queueState);
        boolean givesUp = changeWait.hasEnded() && !(verdict instanceof AcquireRule.Change);
        if (verdict instanceof AcquireRule.Acquired) {
            operation.result().complete(won.apply(queueState));
        } else if (verdict instanceof AcquireRule.Refuse refusal) {
            withdraw.get().thenRun(() -> operation.fail(Status.Code.FAILED_PRECONDITION, refusal.why()));
        } else if (verdict instanceof AcquireRule.ScanAllWaiters || (givesUp && queueState.hasMore())) {
            scanAllWaiters(queueState, created, conditions); // before giving up, to name the holder
        } else if (givesUp) {
            giveUp(created, queueState);
        } else if (verdict instanceof AcquireRule.AwaitDeletion deletion) {
            WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder()
                    .setKey(deletion.watched().key())
                    .setRangeEnd(deletion.watched().end())
                    .addFilters(WatchCreateRequest.FilterType.NOPUT);
            await(
                    request.setStartRevision(revision + 1),
                    event -> deletion.keys().contains(event.getKv().getKey()),
                    again);
        } else if (verdict instanceof AcquireRule.AwaitChange change) {
            WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder().setKey(change.key());
            await(request.setStartRevision(revision + 1), event -> true, again);
        } else if (verdict instanceof AcquireRule.Change change) {
            Txn step = Txn.when(with(change.condition(), conditions)).then(change.step());
            steps.run(step, () -> false).whenComplete((done, failure) -> {
                // Don't retry this write: the queue may have changed. The next read shows whether the write happened.
                if (done != null) {
                    again.run();
                } else if (steps.isTransient(failure)) {
                    caller.balancer().restart(again);
                } else {
                    fail(failure);
                }
            });
        }
    }

    /** Scans the whole range of the first read that was truncated by its limit, and then decides again. */
    private void scanAllWaiters(AcquireRule.QueueState queueState, long created, Compare... conditions) {
        List<RangeResponse> reads = new ArrayList<>(queueState.reads());
        int cut = reads.stream().map(RangeResponse::getMore).toList().indexOf(true);
        RangeRequest first = Txn.of(rule.queueReads(created).get(cut))
                .toRequest()
                .getSuccess(0)
                .getRequestRange();
        WaiterScan.run(caller, first, queueState.revision(), rule::counts).whenComplete((callers, failure) -> {
            if (callers != null) {
                reads.set(cut, RangeResponse.newBuilder().addAllKvs(callers).build());
                judge(new AcquireRule.QueueState(queueState.revision(), reads), created, conditions);
            } else if (isWanted() && (steps.isTransient(failure) || WaiterScan.isOutdated(failure))) {
                caller.balancer().restart(() -> readQueue(created, conditions));
            } else {
                fail(failure);
            }
        });
    }

    private void giveUp(long created, AcquireRule.QueueState queueState) {
        Status.Code code = Status.Code.DEADLINE_EXCEEDED;
        String why = rule.timeoutReason() + " for " + timeout.toMillis() + " ms" + rule.holder(created, queueState);
        Busy busy = new Busy(
                AttemptFailure.ofClient(code, why), caller.refusal(code, why).made());
        withdraw.get().thenRun(() -> fail(busy));
    }

    private static Compare[] with(Compare first, Compare... others) {
        Compare[] all = new Compare[others.length + 1];
        all[0] = first;
        System.arraycopy(others, 0, all, 1, others.length);
        return all;
    }

    private void await(WatchCreateRequest.Builder request, Predicate<Event> matters, Runnable again) {
        changeWait.until(
                request.build(), matters, again, reason -> operation.fail(Status.Code.FAILED_PRECONDITION, reason));
    }
}
