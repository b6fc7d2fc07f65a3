package io.lockstep.client.internal.call;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.CallListener;
import io.lockstep.client.CallReport;
import io.lockstep.client.ClientException;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Endpoint;
import io.lockstep.client.RetryPolicy;
import io.lockstep.client.Served;
import io.lockstep.client.UnknownOutcome;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * One call of the user. It waits for admission by the {@link Turnstile}, then makes one {@link Attempt} after another
 * until there is an answer or its {@link RetryPlan} gives up.
 *
 * <p>The first attempt may start on the caller's thread; everything after that happens on the event loop. Only one
 * attempt is in flight at a time, so the plan needs no lock.
 */
public final class Call<Q, A> {
    private final Channels channels;
    private final @Nullable CallListener listener;
    private final Order<Q, A> order;
    private final @Nullable Slot only;
    private final RetryPlan plan;
    private final long bytes;
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<A> result = new CompletableFuture<>();

    /** The headers that the {@link CallListener} adds before the first attempt. */
    private final Metadata headers = new Metadata();

    /** The listener for the end of this call. It is set before the call can end. */
    private CallListener.@Nullable OfOneCall follower;

    /** Written by the thread that starts an attempt, read by the thread that ends or cancels the call. */
    private volatile @Nullable Attempt<Q, A> latest;

    /** The method, the request and the timeout of a call. */
    record Order<Q, A>(MethodDescriptor<Q, A> method, Q request, Kind kind, long timeoutNanos) {}

    /** Decides where a call goes and whether it may be repeated. */
    public enum Kind {
        WRITE,
        /** A read that needs a quorum. */
        READ,
        /** A read that each member answers by itself. */
        LOCAL_READ,
        /** A read that each member answers by itself, and that is sent to the nearest member. */
        NEAR_READ;

        boolean needsLeader() {
            return this == WRITE || this == READ;
        }
    }

    /** What all calls of a client have in common. */
    public record Setting(
            Channels channels, RetryPolicy policy, @Nullable CallListener listener) {}

    /** Creates a call that any endpoint may answer. */
    Call(Setting setting, Order<Q, A> order) {
        this(setting, null, order);
    }

    /**
     * @param only the one member to ask, without retries; null if any endpoint may answer
     */
    Call(Setting setting, @Nullable Slot only, Order<Q, A> order) {
        this.channels = setting.channels();
        this.listener = setting.listener();
        this.order = order;
        this.only = only;
        RetryPolicy policy = only == null ? setting.policy() : RetryPolicy.NONE;
        this.plan = new RetryPlan(policy, channels.size(), order.kind(), order.timeoutNanos());
        this.bytes = order.request() instanceof MessageLite message ? message.getSerializedSize() : 0;
    }

    /**
     * Starts the call. The future completes on the event loop, so its callbacks must not block. Cancelling it cancels
     * the attempt in flight.
     */
    CompletableFuture<A> start() {
        if (listener != null) {
            follower = started(listener, order.method().getFullMethodName(), headers);
        }
        result.whenComplete(this::ended);
        channels.turnstile().enter(this);
        return result;
    }

    /** Notifies the listener of a call's start. If the listener throws, it is not notified of the end. */
    static CallListener.OfOneCall started(CallListener listener, String method, Metadata headers) {
        try {
            return listener.onCallStarted(method, headers);
        } catch (RuntimeException mistake) {
            return (report, failure) -> {};
        }
    }

    private void ended(@Nullable A answer, @Nullable Throwable error) {
        channels.turnstile().leave(this);
        if (result.isCancelled()) {
            cancelAttempt("cancelled by the caller");
        }
        if (follower != null) {
            follower.onCallEnded(report(answer, error), error instanceof ClientException failure ? failure : null);
        }
    }

    private CallReport report(@Nullable A answer, @Nullable Throwable error) {
        CallReport.Outcome outcome = error == null
                ? CallReport.Outcome.ANSWERED
                : error instanceof UnknownOutcome
                        ? CallReport.Outcome.UNKNOWN
                        : error instanceof DefiniteFailure ? CallReport.Outcome.FAILED : CallReport.Outcome.CANCELLED;
        Optional<Duration> staleness = answer instanceof RangeResponse range
                ? Served.of(range).staleness()
                : answer instanceof TxnResponse txn ? Served.of(txn).staleness() : Optional.empty();
        Attempt<Q, A> last = latest;
        return new CallReport(
                order.method().getFullMethodName(),
                lastAsked().toString(),
                last == null ? 0 : last.number(),
                outcome,
                System.nanoTime() - startNanos,
                staleness);
    }

    /** Returns the endpoint of the latest attempt, or the endpoint that the first attempt would use. */
    private Endpoint lastAsked() {
        Attempt<Q, A> last = latest;
        Slot slot = last != null ? last.slot() : only != null ? only : channels.current();
        return slot.endpoint();
    }

    Order<Q, A> order() {
        return order;
    }

    Channels channels() {
        return channels;
    }

    /** Returns the listener's headers, which each attempt sends. */
    Metadata headers() {
        return headers;
    }

    /** Returns the size of the request, which counts against the client's limit while the call is in flight. */
    long bytes() {
        return bytes;
    }

    boolean isDone() {
        return result.isDone();
    }

    long leftNanos() {
        return order.timeoutNanos() - (System.nanoTime() - startNanos);
    }

    /** Returns how long the next attempt may take. */
    long attemptNanos() {
        return plan.attemptNanos(leftNanos());
    }

    /** See {@link RetryPlan#insistsOnLeader}. */
    boolean insistsOnLeader() {
        return plan.insistsOnLeader();
    }

    /** Makes the next attempt, unless the call has ended. */
    void attempt() {
        if (result.isDone()) {
            return;
        }
        Slot slot = only != null
                ? only
                : order.kind() == Kind.NEAR_READ ? channels.nearest(plan.asked()) : channels.current(plan.asked());
        Attempt<Q, A> next = new Attempt<>(this, slot, plan.attempts() + 1);
        latest = next;
        next.start();
    }

    void answered(Slot slot, A answer) {
        channels.turnstile().onAnswer();
        channels.answered(slot, answer);
        result.complete(answer);
    }

    void failed(Slot slot, RetryPlan.Failed attempt) {
        if (result.isDone()) {
            return; // The caller has cancelled the call, so the member does not count as failed.
        }
        channels.failed(slot, attempt.failure(), order.kind());
        // A closed client makes no further attempt.
        long left = channels.isClosed() ? 0 : leftNanos();
        double jitter = ThreadLocalRandom.current().nextDouble(0.5, 1.5);
        RetryPlan.Next next = plan.failed(attempt, left, jitter);
        if (next instanceof RetryPlan.TryAgain again) {
            // Schedule the retry even if the pause is zero, so that the stack does not grow.
            channels.attemptAfter(again.waitNanos(), this);
        } else if (next instanceof RetryPlan.GiveUp end) {
            fail(end.as().failure(), end.as().endpoint());
        }
    }

    private void fail(Failure failure, Endpoint endpoint) {
        var asked = new Asked(order.method().getFullMethodName(), Duration.ofNanos(order.timeoutNanos()));
        result.completeExceptionally(failure.toException(plan.made(endpoint), asked));
    }

    /** Fails the call by the client's own decision. No attempt is in flight. */
    void refuse(Status.Code code, String why) {
        fail(Failure.ofClient(code, why), lastAsked());
    }

    /**
     * Fails the call because the client was closed. The failure is definite, since a call is retried only after
     * definite failures.
     */
    void clientClosed() {
        Failure before = plan.mostInformative();
        String why = before == null ? "" : " (before that: " + before.text() + ")";
        refuse(Status.Code.CANCELLED, "the client was closed" + why);
    }

    void cancelAttempt(String why) {
        Attempt<Q, A> last = latest;
        if (last != null) {
            last.cancel(why);
        }
    }

    /** Cancels an attempt if the call was cancelled, or the client closed, while that attempt was being sent. */
    void cancelIfUnwanted(Attempt<Q, A> attempt) {
        if (result.isCancelled()) {
            attempt.cancel("cancelled by the caller");
        } else if (channels.isClosed()) {
            attempt.cancel("the client was closed");
        }
    }
}
