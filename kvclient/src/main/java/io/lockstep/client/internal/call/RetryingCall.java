package io.lockstep.client.internal.call;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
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
import io.lockstep.proto.batch.BatchMessages;
import io.lockstep.proto.timeline.DetachHeader;
import io.lockstep.proto.write.WriteResult;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One call of the user. It waits for admission by the {@link InFlightLimiter}, then makes one {@link CallAttempt} after another
 * until there is a response or its {@link RetryPlan} gives up. A numbered write shares the attempts of its
 * batch instead: see {@link WriteBatchSender}.
 *
 * <p>The first attempt may start on the caller's thread; everything after that happens on the event loop. Only one
 * attempt is in flight at a time, so the plan needs no lock.
 */
public final class RetryingCall<Q, A> implements CallAttempt.Owner<Q, A> {
    /** How long a write with {@link NumberedWriteRouter.Need#OUTCOME} is repeated while it is in doubt. */
    private static final long OUTCOME_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final NumberedWriteRouter writers;
    private final EndpointBalancer balancer;
    private final @Nullable CallListener listener;
    private final Spec<Q, A> spec;
    private final @Nullable EndpointChannel only;
    private final RetryPlan plan;
    private final long bytes;
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<A> result = new CompletableFuture<>();

    /** The headers that the caller and the {@link CallListener} add before the first attempt. */
    private final Metadata headers = new Metadata();

    /** The listener for the end of this call. It is set before the call can end. */
    private CallListener.@Nullable OfOneCall endListener;

    /** Written by the thread that starts an attempt, read by the thread that ends or cancels the call. */
    private volatile @Nullable CallAttempt<Q, A> latest;

    /** Where the latest attempt went, and its number. The same threads use them. */
    private volatile @Nullable EndpointChannel asked;

    private volatile int attempts;

    /** Set before the call enters the {@link InFlightLimiter}; null for a plain call. */
    private @Nullable NumberedWrite numbered;

    /** Extended by the event loop, and read by the threads that start attempts. */
    private volatile long timeoutNanos;

    /** The method, the request and the limits of a call. */
    record Spec<Q, A>(MethodDescriptor<Q, A> method, Q request, Kind kind, long timeoutNanos, int maxResponseBytes) {
        /**
         * Lifts any limit on the size of a response that a user's channel may have. Otherwise an oversized response
         * would make a successful write look failed.
         */
        Spec(MethodDescriptor<Q, A> method, Q request, Kind kind, long timeoutNanos) {
            this(method, request, kind, timeoutNanos, Integer.MAX_VALUE);
        }

        long requestBytes() {
            return request instanceof MessageLite message ? message.getSerializedSize() : 0;
        }
    }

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
    public record ClientContext(
            EndpointBalancer balancer,
            RetryPolicy policy,
            @Nullable CallListener listener,
            NumberedWriteRouter writers) {}

    /** Creates a call that any endpoint may answer. */
    RetryingCall(ClientContext clientContext, Spec<Q, A> spec) {
        this(clientContext, null, spec);
    }

    /**
     * @param only the one member to ask, without retries; null if any endpoint may answer
     */
    RetryingCall(ClientContext clientContext, @Nullable EndpointChannel only, Spec<Q, A> spec) {
        this.balancer = clientContext.balancer();
        this.listener = clientContext.listener();
        this.spec = spec;
        this.writers = clientContext.writers();
        this.timeoutNanos = spec.timeoutNanos();
        this.only = only;
        if (only != null && balancer.size() > 1) {
            headers.put(DetachHeader.KEY, DetachHeader.ANY);
        }
        RetryPolicy policy = only == null ? clientContext.policy() : RetryPolicy.NONE;
        this.plan = new RetryPlan(policy, balancer.size(), spec.kind(), spec.timeoutNanos());
        this.bytes = spec.requestBytes();
    }

    /** Lets a detached site refuse this call to one member as it refuses all others: see {@link DetachedSiteGuard}. */
    RetryingCall<Q, A> avoidingDrills() {
        headers.discardAll(DetachHeader.KEY);
        return this;
    }

    /** Makes this a numbered write, before it starts. Returns false if that is not possible. */
    boolean number(NumberedWriteRouter.Need need) {
        numbered = writers.number(this, need);
        return numbered != null;
    }

    /**
     * Starts the call. The future completes on the event loop, so its callbacks must not block. Cancelling it cancels
     * the attempt in flight.
     */
    CompletableFuture<A> start() {
        if (listener != null) {
            endListener = started(listener, spec.method().getFullMethodName(), headers);
        }
        result.whenComplete(this::ended);
        balancer.limiter().enter(this);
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

    private void ended(@Nullable A response, @Nullable Throwable error) {
        balancer.limiter().leave(this);
        if (result.isCancelled()) {
            cancelAttempt("cancelled by the caller");
        }
        if (numbered != null) {
            if (result.isCancelled()) {
                numbered.writer().cancelled();
            }
            writers.ended(numbered);
        }
        if (endListener != null) {
            endListener.onCallEnded(report(response, error), error instanceof ClientException failure ? failure : null);
        }
    }

    private CallReport report(@Nullable A response, @Nullable Throwable error) {
        CallReport.Outcome outcome = error == null
                ? CallReport.Outcome.ANSWERED
                : error instanceof UnknownOutcome
                        ? CallReport.Outcome.UNKNOWN
                        : error instanceof DefiniteFailure ? CallReport.Outcome.FAILED : CallReport.Outcome.CANCELLED;
        Optional<Duration> staleness = response instanceof RangeResponse range
                ? Served.of(range).staleness()
                : response instanceof TxnResponse txn ? Served.of(txn).staleness() : Optional.empty();
        return new CallReport(
                spec.method().getFullMethodName(),
                lastAsked().toString(),
                attempts,
                outcome,
                System.nanoTime() - startNanos,
                staleness);
    }

    /** Returns the endpoint of the latest attempt, or the endpoint that the first attempt would use. */
    private Endpoint lastAsked() {
        EndpointChannel last = asked;
        EndpointChannel channel = last != null ? last : only != null ? only : balancer.current();
        return channel.endpoint();
    }

    @Override
    public Spec<Q, A> spec() {
        return spec;
    }

    @Override
    public EndpointBalancer balancer() {
        return balancer;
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
        return plan.attemptNanos(Math.min(leftNanos(), spec.timeoutNanos()));
    }

    @Override
    public boolean requiresLeader() {
        return plan.requiresLeader();
    }

    @Override
    public boolean mayMove() {
        return spec.kind() != Kind.WRITE && mayLeaveSilentMember();
    }

    /** See {@link RetryPlan#mayLeaveSilentMember}. */
    boolean mayLeaveSilentMember() {
        return plan.mayLeaveSilentMember();
    }

    /** Runs under the lock of the {@link InFlightLimiter}, so that numbered writes keep the order of their admission. */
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
            balancer.attemptAfter(0, this);
        } else {
            attempt();
        }
    }

    /**
     * Resends a numbered write as a plain call, because the cluster does not support numbered writes. The write has
     * certainly not happened.
     */
    void sendUnnumbered() {
        if (numbered != null && numbered.need() == NumberedWriteRouter.Need.NOTHING) {
            balancer.attemptAfter(0, this);
        } else {
            result.completeExceptionally(new NumberedWriteRouter.Unmet());
        }
    }

    /** Returns the endpoint for the next attempt of this call's batch. */
    EndpointChannel nextChannel(@Nullable Endpoint avoided) {
        return balancer.forWrite(
                avoided == null
                        ? plan.asked()
                        : Stream.concat(plan.asked().stream(), Stream.of(avoided))
                                .toList());
    }

    void attemptsAt(EndpointChannel channel) {
        asked = channel;
        attempts = plan.attempts() + 1;
    }

    /** Makes the next attempt, unless the call has ended. */
    void attempt() {
        if (result.isDone()) {
            return;
        }
        EndpointChannel channel = only != null ? only : chooseChannel();
        CallAttempt<Q, A> next = new CallAttempt<>(this, channel);
        attemptsAt(channel);
        latest = next;
        next.start();
    }

    private EndpointChannel chooseChannel() {
        if (spec.kind() == Kind.NEAR_READ) {
            return balancer.nearest(plan.asked(), Objects.requireNonNull(spec.request()));
        }
        return prefersLeader() ? balancer.forWrite(plan.asked()) : balancer.current(plan.asked());
    }

    /** Only writes of keys do. An operator's calls stay with the endpoint that the operator has listed first. */
    private boolean prefersLeader() {
        return only == null
                && spec.kind() == Kind.WRITE
                && KVGrpc.SERVICE_NAME.equals(spec.method().getServiceName())
                && !KVGrpc.getCompactMethod()
                        .getFullMethodName()
                        .equals(spec.method().getFullMethodName());
    }

    /** Ends a numbered write with its part of the batch's response. */
    void answered(WriteResult own, ResponseHeader header) {
        balancer.limiter().onResponse();
        @SuppressWarnings("unchecked") // Each request has one response type.
        A response = (A) BatchMessages.response(own, header);
        if (response != null) {
            result.complete(response);
            return;
        }
        Status error = BatchMessages.error(own);
        String text = String.valueOf(error.getDescription());
        plan.answered(lastAsked());
        fail(
                own.hasRejected()
                        ? AttemptFailure.ofClient(error.getCode(), text)
                        : AttemptFailure.unknown(error.getCode(), text),
                lastAsked());
    }

    @Override
    public void answered(EndpointChannel channel, A response) {
        balancer.limiter().onResponse();
        balancer.answered(channel, response);
        if (prefersLeader()) {
            balancer.written(response);
        }
        result.complete(response);
    }

    @Override
    public void failed(EndpointChannel channel, RetryPlan.Failed attempt) {
        if (result.isDone()) {
            return; // The caller has cancelled the call, so the member does not count as failed.
        }
        balancer.failed(channel, attempt.failure(), spec.kind());
        long pauseNanos = pauseAfter(attempt);
        if (pauseNanos >= 0) {
            // Schedule the retry even if the pause is zero, so that the stack does not grow.
            balancer.attemptAfter(pauseNanos, this);
        }
    }

    /** Returns the pause before the next attempt, or fails the call and returns -1. */
    long pauseAfter(RetryPlan.Failed attempt) {
        if (numbered != null
                && numbered.need().waitsForOutcome()
                && attempt.failure().effect() == AttemptFailure.Effect.UNKNOWN) {
            timeoutNanos = Math.max(spec.timeoutNanos(), OUTCOME_NANOS);
            plan.insist();
        }
        // A closed client makes no further attempt.
        long left = balancer.isClosed() ? 0 : leftNanos();
        double jitter = ThreadLocalRandom.current().nextDouble(0.5, 1.5);
        RetryPlan.Next next = plan.failed(attempt, left, jitter);
        if (next instanceof RetryPlan.GiveUp end) {
            fail(end.as().failure(), end.as().endpoint());
        }
        return next instanceof RetryPlan.TryAgain again ? again.waitNanos() : -1;
    }

    private void fail(AttemptFailure failure, Endpoint endpoint) {
        fail(failure, plan.made(endpoint));
    }

    private void fail(AttemptFailure failure, ClientException.Attempts made) {
        var what = new Asked(spec.method().getFullMethodName(), Duration.ofNanos(timeoutNanos));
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
                AttemptFailure.unknown(code, why),
                new ClientException.Attempts(attempts, lastAsked().toString(), balancer.size(), List.of()));
    }

    /** Fails the call by the client's own decision. No attempt is in flight. */
    void refuse(Status.Code code, String why) {
        fail(AttemptFailure.ofClient(code, why), lastAsked());
    }

    /**
     * Fails the call because the client was closed. The failure is definite, since a call is retried only after
     * definite failures.
     */
    void clientClosed() {
        AttemptFailure before = plan.mostInformative();
        String why = before == null ? "" : " (before that: " + before.text() + ")";
        refuse(Status.Code.CANCELLED, "the client was closed" + why);
    }

    void cancelAttempt(String why) {
        CallAttempt<Q, A> last = latest;
        if (last != null) {
            last.cancel(why);
        }
    }

    @Override
    public void cancelIfUnwanted() {
        if (result.isCancelled()) {
            cancelAttempt("cancelled by the caller");
        } else if (balancer.isClosed()) {
            cancelAttempt("the client was closed");
        }
    }
}
