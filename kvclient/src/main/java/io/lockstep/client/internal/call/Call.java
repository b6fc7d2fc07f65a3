package io.lockstep.client.internal.call;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.CallListener;
import io.lockstep.client.CallReport;
import io.lockstep.client.ClientException;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Endpoint;
import io.lockstep.client.RetryPolicy;
import io.lockstep.client.Served;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.proto.batch.Batches;
import io.lockstep.proto.write.WriteResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One call of the user. It waits for admission by the {@link Turnstile}, then makes one {@link Attempt} after another
 * until there is an answer or its {@link RetryPlan} gives up. A numbered write shares the attempts of its
 * batch instead: see {@link Writer}.
 *
 * <p>The first attempt may start on the caller's thread; everything after that happens on the event loop. Only one
 * attempt is in flight at a time, so the plan needs no lock.
 */
public final class Call<Q, A> implements Attempt.Owner<Q, A> {
    /** How long a write with {@link Writers.Need#OUTCOME} is repeated while it is in doubt. */
    private static final long OUTCOME_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Writers writers;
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

    /** Where the latest attempt went, and its number. The same threads use them. */
    private volatile @Nullable Slot asked;

    private volatile int attempts;

    /** Set before the call enters the {@link Turnstile}; null for a plain call. */
    private @Nullable NumberedWrite numbered;

    /** Extended by the event loop, and read by the threads that start attempts. */
    private volatile long timeoutNanos;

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
            Channels channels, RetryPolicy policy, @Nullable CallListener listener, Writers writers) {}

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
        this.writers = setting.writers();
        this.timeoutNanos = order.timeoutNanos();
        this.only = only;
        RetryPolicy policy = only == null ? setting.policy() : RetryPolicy.NONE;
        this.plan = new RetryPlan(policy, channels.size(), order.kind(), order.timeoutNanos());
        this.bytes = order.request() instanceof MessageLite message ? message.getSerializedSize() : 0;
    }

    /** Makes this a numbered write, before it starts. Returns false if that is not possible. */
    boolean number(Writers.Need need) {
        numbered = writers.number(this, need);
        return numbered != null;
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
        if (numbered != null) {
            if (result.isCancelled()) {
                numbered.writer().cancelled();
            }
            writers.ended(numbered);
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
        return new CallReport(
                order.method().getFullMethodName(),
                lastAsked().toString(),
                attempts,
                outcome,
                System.nanoTime() - startNanos,
                staleness);
    }

    /** Returns the endpoint of the latest attempt, or the endpoint that the first attempt would use. */
    private Endpoint lastAsked() {
        Slot last = asked;
        Slot slot = last != null ? last : only != null ? only : channels.current();
        return slot.endpoint();
    }

    @Override
    public Order<Q, A> order() {
        return order;
    }

    @Override
    public Channels channels() {
        return channels;
    }

    @Override
    public Metadata headers() {
        return headers;
    }

    /** Returns the size of the request, which counts against the client's limit while the call is in flight. */
    long bytes() {
        return bytes;
    }

    @Override
    public boolean isDone() {
        return result.isDone();
    }

    long leftNanos() {
        return deadlineNanos() - System.nanoTime();
    }

    long deadlineNanos() {
        return startNanos + timeoutNanos;
    }

    /** See {@link RetryPlan#repeatableAttemptNanos}. */
    long repeatableAttemptNanos(long nowNanos) {
        return plan.repeatableAttemptNanos(deadlineNanos() - nowNanos);
    }

    @Override
    public long attemptNanos() {
        return plan.attemptNanos(Math.min(leftNanos(), order.timeoutNanos()));
    }

    @Override
    public boolean insistsOnLeader() {
        return plan.insistsOnLeader();
    }

    /** Runs under the lock of the {@link Turnstile}, so that numbered writes keep the order of their admission. */
    void admitted() {
        if (numbered != null) {
            numbered.writer().add(numbered);
        }
    }

    /** Starts an admitted call. One that has waited starts in a new task, so that the stack does not grow. */
    void begin(boolean waited) {
        if (numbered != null) {
            numbered.writer().wake();
        } else if (waited) {
            channels.attemptAfter(0, this);
        } else {
            attempt();
        }
    }

    /**
     * Resends a numbered write as a plain call, because the cluster does not support numbered writes. The write has
     * certainly not happened.
     */
    void sendUnnumbered() {
        if (needs(Writers.Need.NOTHING)) {
            channels.attemptAfter(0, this);
        } else {
            result.completeExceptionally(new Writers.Unmet());
        }
    }

    private boolean needs(Writers.Need need) {
        return numbered != null && numbered.need() == need;
    }

    /** Returns the endpoint for the next attempt of this call's batch. */
    Slot nextSlot(@Nullable Endpoint avoided) {
        return channels.current(
                avoided == null
                        ? plan.asked()
                        : Stream.concat(plan.asked().stream(), Stream.of(avoided))
                                .toList());
    }

    void attemptsAt(Slot slot) {
        asked = slot;
        attempts = plan.attempts() + 1;
    }

    /** Makes the next attempt, unless the call has ended. */
    void attempt() {
        if (result.isDone()) {
            return;
        }
        Slot slot = only != null
                ? only
                : order.kind() == Kind.NEAR_READ ? channels.nearest(plan.asked()) : channels.current(plan.asked());
        Attempt<Q, A> next = new Attempt<>(this, slot);
        attemptsAt(slot);
        latest = next;
        next.start();
    }

    /** Ends a numbered write with its part of the batch's answer. */
    void answered(WriteResult own, ResponseHeader header) {
        channels.turnstile().onAnswer();
        @SuppressWarnings("unchecked") // Each request has one response type.
        A answer = (A) Batches.response(own, header);
        if (answer != null) {
            result.complete(answer);
            return;
        }
        Status error = Batches.error(own);
        String text = String.valueOf(error.getDescription());
        plan.answered(lastAsked());
        fail(
                own.hasRejected() ? Failure.ofClient(error.getCode(), text) : Failure.unknown(error.getCode(), text),
                lastAsked());
    }

    @Override
    public void answered(Slot slot, A answer) {
        channels.turnstile().onAnswer();
        channels.answered(slot, answer);
        result.complete(answer);
    }

    @Override
    public void failed(Slot slot, RetryPlan.Failed attempt) {
        if (result.isDone()) {
            return; // The caller has cancelled the call, so the member does not count as failed.
        }
        channels.failed(slot, attempt.failure(), order.kind());
        long pauseNanos = pauseAfter(attempt);
        if (pauseNanos >= 0) {
            // Schedule the retry even if the pause is zero, so that the stack does not grow.
            channels.attemptAfter(pauseNanos, this);
        }
    }

    /** Returns the pause before the next attempt, or fails the call and returns -1. */
    long pauseAfter(RetryPlan.Failed attempt) {
        if (needs(Writers.Need.OUTCOME) && attempt.failure().effect() == Failure.Effect.UNKNOWN) {
            timeoutNanos = Math.max(order.timeoutNanos(), OUTCOME_NANOS);
            plan.insist();
        }
        // A closed client makes no further attempt.
        long left = channels.isClosed() ? 0 : leftNanos();
        double jitter = ThreadLocalRandom.current().nextDouble(0.5, 1.5);
        RetryPlan.Next next = plan.failed(attempt, left, jitter);
        if (next instanceof RetryPlan.GiveUp end) {
            fail(end.as().failure(), end.as().endpoint());
        }
        return next instanceof RetryPlan.TryAgain again ? again.waitNanos() : -1;
    }

    private void fail(Failure failure, Endpoint endpoint) {
        fail(failure, plan.made(endpoint));
    }

    private void fail(Failure failure, ClientException.Attempts made) {
        var what = new Asked(order.method().getFullMethodName(), Duration.ofNanos(timeoutNanos));
        result.completeExceptionally(failure.toException(made, what));
    }

    void waitedTooLong() {
        refuse(
                Status.Code.DEADLINE_EXCEEDED,
                "the call waited behind other calls until its deadline: nothing was sent");
    }

    /** Fails a numbered write whose batch may have arrived. The plan may be in use, so this does not touch it. */
    void abandon(Status.Code code, String why) {
        fail(
                Failure.unknown(code, why),
                new ClientException.Attempts(attempts, lastAsked().toString(), channels.size(), List.of()));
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

    @Override
    public void cancelIfUnwanted() {
        if (result.isCancelled()) {
            cancelAttempt("cancelled by the caller");
        } else if (channels.isClosed()) {
            cancelAttempt("the client was closed");
        }
    }
}
