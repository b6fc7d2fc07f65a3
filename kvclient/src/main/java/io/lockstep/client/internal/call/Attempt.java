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
public final class Attempt<Q, A> extends ClientCall.Listener<A> {
    /** Has a member without a leader refuse a request at once, as etcd does, or end a stream when it loses its leader. */
    public static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /** An answer above a limit of ours would look like a failed write. Channels of the user's own have a limit. */
    private static final CallOptions OPTIONS = CallOptions.DEFAULT.withMaxInboundMessageSize(Integer.MAX_VALUE);

    private final Call<Q, A> call;
    private final Slot slot;
    private final int number;
    private final HandOverMark mark = new HandOverMark();
    private @Nullable String token;
    private @Nullable A answer;

    /** Written by the thread that sends, read by the one that cancels. */
    private volatile @Nullable ClientCall<Q, A> sent;

    /** @param number 1: the first attempt of the call */
    Attempt(Call<Q, A> call, Slot slot, int number) {
        this.call = call;
        this.slot = slot;
        this.number = number;
    }

    Slot slot() {
        return slot;
    }

    int number() {
        return number;
    }

    void start() {
        try {
            LogIn user = call.channels().logIn();
            String known = user == null ? null : user.token();
            if (user == null || known != null) {
                token = known;
                send();
            } else {
                logIn(user);
            }
        } catch (RuntimeException mistake) {
            // Of an interceptor or a channel. A call that nobody ends would wait for ever.
            failed(Status.UNAVAILABLE.withDescription(Failure.NOT_SENT).withCause(mistake), mark.isSet());
        }
    }

    /** Ends with this attempt's time: another call may have started the log-in, and have more time. */
    private void logIn(LogIn user) {
        CompletableFuture<Status> ended = new CompletableFuture<>();
        ScheduledFuture<?> timer = call.channels()
                .later(call.attemptNanos(), () -> ended.complete(Status.DEADLINE_EXCEEDED.withDescription("log-in")));
        ended.whenComplete((status, never) -> {
            if (timer != null) {
                timer.cancel(false);
            }
            if (!status.isOk()) {
                // The request itself was not sent, so the failure is definite for a write too.
                failed(Failure.of(status, false, true), true);
            } else if (!call.isDone()) {
                start();
            }
        });
        user.obtain(slot.channel(), headers(null)).whenComplete((status, never) -> ended.complete(status));
    }

    private Metadata headers(@Nullable String token) {
        Metadata headers = LogIn.metadata(token);
        headers.merge(call.headers());
        if (call.insistsOnLeader()) {
            headers.put(HAS_LEADER, "true");
        }
        return headers;
    }

    private void send() {
        CallOptions options = OPTIONS.withDeadlineAfter(call.attemptNanos(), TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(mark);
        ClientCall<Q, A> own = slot.channel().newCall(call.order().method(), options);
        own.start(this, headers(token));
        own.request(2);
        own.sendMessage(call.order().request());
        own.halfClose();
        // Only now: grpc throws if one thread sends on a call that another one has cancelled.
        sent = own;
        call.cancelIfUnwanted(this);
    }

    /** Has no effect before the request is sent; {@link Call#cancelIfUnwanted} follows then. */
    void cancel(String why) {
        ClientCall<Q, A> own = sent;
        if (own != null) {
            own.cancel(why, null);
        }
    }

    @Override
    public void onMessage(A message) {
        answer = message;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        A message = answer;
        if (!status.isOk()) {
            failed(status, mark.isSet());
        } else if (message == null) {
            failed(Status.INTERNAL.withDescription("the server answered without a message"), true);
        } else {
            if (call.order().kind() == Call.Kind.NEAR_READ) {
                long now = System.nanoTime();
                slot.nearness().answered(mark.nanosUntil(now), now);
            }
            call.answered(slot, message);
        }
    }

    private void failed(Status status, boolean handedOver) {
        failed(Failure.of(status, call.order().kind() == Call.Kind.WRITE, handedOver), handedOver);
    }

    private void failed(Failure failure, boolean handedOver) {
        LogIn user = call.channels().logIn();
        String used = token;
        boolean tokenRefused = user != null && used != null && user.dropIfRefused(used, failure.text());
        call.failed(slot, new RetryPlan.Failed(slot.endpoint(), failure, handedOver, tokenRefused));
    }
}
