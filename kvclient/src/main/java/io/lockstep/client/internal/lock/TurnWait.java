package io.lockstep.client.internal.lock;

import io.grpc.Status;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.client.Compare;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.RepeatedTxn;
import io.lockstep.client.internal.stream.NextChange;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Waits for a {@link Turn}: looks, waits for a change of what was in the way, and looks again. Each step may happen twice
 * without harm. So it is repeated when a member or a leader is lost.
 *
 * @param <R> what the caller gets when the turn comes
 */
public final class TurnWait<R> {
    static final String GONE = "the place in the queue is gone: its lease has ended, or somebody deleted its key";

    private final Caller caller;
    private final RepeatedTxn steps;
    private final Turn turn;
    private final Function<Turn.Look, R> won;
    private final BooleanSupplier isPossible;
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private final Runnable closing = () -> end("the client was closed");

    /**
     * @param isPossible whether the turn can still come
     * @param won creates the caller's result, on the event loop
     */
    public TurnWait(
            Caller caller, RepeatedTxn steps, Turn turn, BooleanSupplier isPossible, Function<Turn.Look, R> won) {
        this.caller = caller;
        this.steps = steps;
        this.turn = turn;
        this.isPossible = isPossible;
        this.won = won;
    }

    /** Completes on the event loop when the turn comes, or fails after this time. */
    public CompletableFuture<R> limitedTo(Duration patience) {
        ScheduledFuture<?> timer = caller.channels()
                .later(
                        patience.toNanos(),
                        () -> fail(
                                Status.Code.DEADLINE_EXCEEDED,
                                turn.obstacle() + " for " + patience.toMillis() + " ms"));
        caller.channels().register(closing);
        result.whenComplete((got, failure) -> {
            if (timer != null) {
                timer.cancel(false);
            }
            caller.channels().unregister(closing);
        });
        return result;
    }

    /** Ends the wait, if the turn has not come yet. */
    void end(String why) {
        fail(Status.Code.CANCELLED, why);
    }

    private void fail(Status.Code code, String why) {
        if (!result.isDone()) {
            result.completeExceptionally(caller.refusal(code, why));
        }
    }

    void fail(@Nullable Throwable failure) {
        result.completeExceptionally(failure);
    }

    boolean isDone() {
        return result.isDone();
    }

    /** Whether a step is worth a repetition. */
    boolean isWanted() {
        return !result.isDone() && isPossible.getAsBoolean();
    }

    /** @param conditions are true as long as this participant has its place */
    public void look(long created, Compare... conditions) {
        Txn question = Txn.when(conditions).then(turn.question(created).toArray(Op[]::new));
        steps.run(question, this::isWanted).whenComplete((answer, failure) -> {
            if (answer == null) {
                fail(failure);
            } else if (!answer.getSucceeded()) {
                end(GONE);
            } else {
                judge(answer, answer.getResponsesList(), created, conditions);
            }
        });
    }

    /** @param reads the answers to the turn's question, which are a part of this answer */
    void judge(TxnResponse answer, List<ResponseOp> reads, long created, Compare... conditions) {
        long revision = answer.getHeader().getRevision();
        Turn.Look look = new Turn.Look(
                revision, reads.stream().map(ResponseOp::getResponseRange).toList());
        Runnable again = () -> look(created, conditions);
        Turn.Verdict verdict = turn.judge(created, look);
        if (verdict instanceof Turn.Come) {
            result.complete(won.apply(look));
        } else if (verdict instanceof Turn.AwaitDeletion wait) {
            WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder()
                    .setKey(wait.watched().key())
                    .setRangeEnd(wait.watched().end())
                    .addFilters(WatchCreateRequest.FilterType.NOPUT);
            await(
                    request.setStartRevision(revision + 1),
                    event -> wait.keys().contains(event.getKv().getKey()),
                    again);
        } else if (verdict instanceof Turn.AwaitChange wait) {
            WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder().setKey(wait.key());
            await(request.setStartRevision(revision + 1), event -> true, again);
        } else if (verdict instanceof Turn.Change change) {
            Txn step = Txn.when(with(change.condition(), conditions)).then(change.step());
            steps.run(step, () -> false).whenComplete((done, failure) -> {
                // Not repeated blindly: what it rests on may have changed, and the next look sees whether it happened.
                if (done != null) {
                    again.run();
                } else if (steps.passes(failure)) {
                    caller.channels().restart(again);
                } else {
                    fail(failure);
                }
            });
        }
    }

    private static Compare[] with(Compare first, Compare... others) {
        Compare[] all = new Compare[others.length + 1];
        all[0] = first;
        System.arraycopy(others, 0, all, 1, others.length);
        return all;
    }

    private void await(WatchCreateRequest.Builder request, Predicate<Event> matters, Runnable again) {
        NextChange.await(
                caller,
                request.build(),
                matters,
                result,
                again,
                reason -> fail(Status.Code.FAILED_PRECONDITION, reason));
    }
}
