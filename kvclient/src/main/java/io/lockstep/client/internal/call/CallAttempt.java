package io.lockstep.client.internal.call;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a call at one endpoint: logs in if there is no token yet, sends the request, and notifies the call of
 * how it ended. It ends on the event loop, or on the thread that starts it if a channel or an interceptor throws.
 */
public final class CallAttempt<Q, A> extends ClientCall.Listener<A> {
    /**
     * The header that makes a member without a leader refuse a request at once, or end a stream when it loses its
     * leader, as in etcd.
     */
    public static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /** A connection may take this long before silence counts. A new JVM and a TLS handshake need much of it. */
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Status LOG_IN_TIMEOUT = Status.DEADLINE_EXCEEDED.withDescription("log-in");

    /** The call or batch that makes an attempt. It is notified exactly once of the attempt's end. */
    interface Owner<Q, A> {
        RetryingCall.Spec<Q, A> spec();

        EndpointBalancer balancer();

        /** Returns the listener's headers, which each attempt sends. */
        Metadata headers();

        /** Returns how long the attempt may take from now. */
        long attemptNanos();

        /** See {@link RetryPlan#requiresLeader}. */
        boolean requiresLeader();

        /** Whether the attempt may be cancelled and repeated elsewhere if its member is silent. */
        boolean mayMove();

        boolean isDone();

        /** Cancels the attempt if the call was cancelled, or the client closed, while it was being sent. */
        void cancelIfUnwanted();

        void answered(EndpointChannel channel, A response);

        void failed(EndpointChannel channel, RetryPlan.Failed attempt);
    }

    private final Owner<Q, A> call;
    private final EndpointChannel channel;
    private final RequestSentTracer sentTracer = new RequestSentTracer();
    private final @Nullable SilentMemberDetector detector;
    private @Nullable String token;
    private @Nullable A response;

    /** The gRPC call, once it is sent. Written by the sending thread, read by the cancelling thread. */
    private volatile @Nullable ClientCall<Q, A> sent;

    /** Written by the sending thread and the connection's event loop, read by the detector's timer. */
    private volatile boolean movable;

    /** Written by the detector's timer, read by the connection's event loop. */
    private volatile boolean moved;

    /** The wait for a log-in. Written by the sending thread, read by the detector's timer. */
    private volatile @Nullable CompletableFuture<Status> logIn;

    CallAttempt(Owner<Q, A> call, EndpointChannel channel) {
        this.call = call;
        this.channel = channel;
        this.detector = call.balancer().silenceDetector(channel);
    }

    EndpointChannel channel() {
        return channel;
    }

    RequestSentTracer sentTracer() {
        return sentTracer;
    }

    SilenceRule.Waiting waiting(long nowNanos) {
        long graceNanos = sentTracer.isSet() ? 0 : CONNECT_NANOS;
        return new SilenceRule.Waiting(
                nowNanos - sentTracer.nanosUntil(nowNanos) + graceNanos,
                call.spec().requestBytes());
    }

    void start() {
        try {
            TokenAuthenticator user = call.balancer().authenticator();
            String known = user == null ? null : user.token();
            if (user == null || known != null) {
                token = known;
                send();
            } else {
                logIn(user);
            }
        } catch (RuntimeException mistake) {
            // An interceptor or a channel has thrown. Fail the attempt, or the call would never end.
            failed(Status.UNAVAILABLE.withDescription(AttemptFailure.NOT_SENT).withCause(mistake), sentTracer.isSet());
        }
    }

    /**
     * Logs in, and then restarts this attempt. The attempt limits its wait with its own timer, because the shared
     * log-in may have been started by another call with a later deadline.
     */
    private void logIn(TokenAuthenticator user) {
        CompletableFuture<Status> ended = new CompletableFuture<>();
        logIn = ended;
        watchForSilence();
        ScheduledFuture<?> timer = call.balancer().schedule(call.attemptNanos(), () -> ended.complete(LOG_IN_TIMEOUT));
        ended.whenComplete((status, never) -> {
            if (timer != null) {
                timer.cancel(false);
            }
            if (!status.isOk()) {
                // Only the log-in failed. The request itself was not sent, so the failure is definite even for a write.
                failed(AttemptFailure.ofLogIn(status), true);
            } else if (call.isDone()) {
                failed(Status.CANCELLED, false);
            } else {
                start();
            }
        });
        user.obtain(channel.channel(), headers(null)).whenComplete((status, never) -> ended.complete(status));
    }

    private void watchForSilence() {
        movable = call.mayMove();
        if (detector != null) {
            detector.add(this);
        }
    }

    private Metadata headers(@Nullable String token) {
        Metadata headers = TokenAuthenticator.metadata(token);
        headers.merge(call.headers());
        if (call.requiresLeader()) {
            headers.put(HAS_LEADER, "true");
        }
        return headers;
    }

    private void send() {
        CallOptions options = CallOptions.DEFAULT
                .withMaxInboundMessageSize(call.spec().maxResponseBytes())
                .withDeadlineAfter(call.attemptNanos(), TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(sentTracer);
        ClientCall<Q, A> own = channel.channel().newCall(call.spec().method(), options);
        watchForSilence();
        own.start(this, headers(token));
        own.request(2);
        own.sendMessage(call.spec().request());
        own.halfClose();
        // Make the gRPC call visible to other threads only now: gRPC throws if one thread sends on a call that another
        // has cancelled.
        sent = own;
        call.cancelIfUnwanted();
    }

    /**
     * Cancels the gRPC call. Before the request is sent this does nothing, and {@link Owner#cancelIfUnwanted} cancels it
     * afterwards.
     */
    void cancel(String why) {
        ClientCall<Q, A> own = sent;
        if (own != null) {
            own.cancel(why, null);
        }
    }

    /** Ends the attempt as if it had timed out, but only if the call then continues at another member. */
    void leaveIfRepeatable() {
        CompletableFuture<Status> awaited = logIn;
        if (movable && (awaited == null || !awaited.complete(LOG_IN_TIMEOUT))) {
            moved = true;
            cancel("the member is silent");
        }
    }

    @Override
    public void onHeaders(Metadata headers) {
        movable = false; // On a thin link, the parts of a response may be far apart.
    }

    @Override
    public void onMessage(A message) {
        response = message;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        A message = response == null
                ? null
                : ReadGuarantees.withoutUnprovenBound(call.spec().request(), response, trailers);
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED
                && sentTracer.hasResponseBegun()
                && call.spec().kind() != RetryingCall.Kind.WRITE) {
            failed(AttemptFailure.SLOW_RESPONSE, true);
        } else if (moved && status.getCode() == Status.Code.CANCELLED) {
            failed(Status.DEADLINE_EXCEEDED.withDescription(AttemptFailure.NOT_IN_TIME), sentTracer.isSet());
        } else if (!status.isOk()) {
            failed(status, sentTracer.isSet());
        } else if (message == null) {
            failed(Status.INTERNAL.withDescription("the server answered without a message"), true);
        } else {
            if (call.spec().kind() == RetryingCall.Kind.NEAR_READ) {
                long now = System.nanoTime();
                channel.latency().answered(sentTracer.nanosUntil(now), StandbyEndpointTracker.header(message), now);
            }
            ended(true);
            call.answered(channel, message);
        }
    }

    private void ended(boolean answered) {
        if (detector != null) {
            detector.remove(this, answered);
        }
    }

    private void failed(Status status, boolean handedOver) {
        failed(AttemptFailure.of(status, call.spec().kind() == RetryingCall.Kind.WRITE, handedOver), handedOver);
    }

    private void failed(AttemptFailure failure, boolean handedOver) {
        ended(failure.evidence() == AttemptFailure.Evidence.SERVER);
        TokenAuthenticator user = call.balancer().authenticator();
        String used = token;
        boolean tokenRefused = user != null && used != null && user.dropIfRefused(used, failure.text());
        boolean hasNewHeaders = tokenRefused || call.balancer().detachedSites().hasAccepted(failure.text());
        call.failed(channel, new RetryPlan.Failed(channel.endpoint(), failure, handedOver, hasNewHeaders));
    }
}
