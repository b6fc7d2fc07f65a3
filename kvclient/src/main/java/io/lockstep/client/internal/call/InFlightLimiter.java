package io.lockstep.client.internal.call;

import io.grpc.Status;
import io.lockstep.client.CallLimits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Applies backpressure: limits how many calls are in flight, while the others wait in order. See {@link CallLimits}.
 * The limit adapts like TCP's congestion window: it grows by one for each round of responses, and is halved when a server
 * answers "too many requests".
 *
 * <p>The lock is shared by the calling threads, the event loop and the closing thread. Calls are started and ended
 * outside the lock.
 */
public final class InFlightLimiter {
    /** Refusals within this time are assumed to have the same cause, and halve the limit only once. */
    private static final long HALVING_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final CallLimits limits;
    private final EndpointBalancer balancer;
    private final Set<RetryingCall<?, ?>> inFlight = new HashSet<>();
    /** The waiting calls in order. Each has the timer that fails it at its deadline, once that timer is scheduled. */
    private final Map<RetryingCall<?, ?>, Optional<ScheduledFuture<?>>> waiting = new LinkedHashMap<>();

    private long bytesInFlight;
    private long bytesWaiting;
    private double allowed;
    private long halvedAtNanos;
    private boolean closed;

    private enum Verdict {
        GO,
        WAIT,
        REFUSED,
        CLOSED
    }

    InFlightLimiter(CallLimits limits, EndpointBalancer balancer) {
        this.limits = limits;
        this.balancer = balancer;
        this.allowed = limits.maxCalls();
        this.halvedAtNanos = System.nanoTime() - HALVING_PAUSE_NANOS;
    }

    /** Starts the call, now or when its turn comes, or refuses it. */
    void enter(RetryingCall<?, ?> call) {
        switch (judge(call)) {
            case GO -> call.begin(false);
            case WAIT -> endWaitAtDeadline(call);
            case REFUSED ->
                call.refuse(
                        Status.Code.RESOURCE_EXHAUSTED,
                        "the client has " + limits.maxCalls() + " calls or " + limits.maxBytes()
                                + " bytes in flight, and no more may wait: nothing was sent; slow down, or raise the"
                                + " limits");
            case CLOSED -> call.clientClosed();
        }
    }

    private synchronized Verdict judge(RetryingCall<?, ?> call) {
        if (closed) {
            return Verdict.CLOSED;
        }
        if (waiting.isEmpty() && hasSpaceFor(call)) {
            admit(call);
            return Verdict.GO;
        }
        if (waiting.size() >= limits.maxWaiting() || bytesWaiting + call.bytes() > limits.maxBytes()) {
            return Verdict.REFUSED;
        }
        waiting.put(call, Optional.empty());
        bytesWaiting += call.bytes();
        return Verdict.WAIT;
    }

    private void endWaitAtDeadline(RetryingCall<?, ?> call) {
        ScheduledFuture<?> timer = balancer.schedule(call.leftNanos(), () -> {
            if (stopsWaiting(call)) {
                call.waitedTooLong();
            }
        });
        if (timer != null && !keeps(call, timer)) {
            timer.cancel(false);
        }
    }

    /** Stores the timer of a waiting call. Returns false if the call is no longer waiting. */
    private synchronized boolean keeps(RetryingCall<?, ?> call, ScheduledFuture<?> timer) {
        return waiting.replace(call, Optional.of(timer)) != null;
    }

    /** Removes a call that is still waiting, so that no other thread can admit it while it is being failed. */
    private synchronized boolean stopsWaiting(RetryingCall<?, ?> call) {
        boolean waits = waiting.containsKey(call);
        if (waits) {
            remove(call);
        }
        return waits;
    }

    private boolean hasSpaceFor(RetryingCall<?, ?> call) {
        return inFlight.isEmpty()
                || (inFlight.size() < (int) allowed && bytesInFlight + call.bytes() <= limits.maxBytes());
    }

    private void admit(RetryingCall<?, ?> call) {
        inFlight.add(call);
        bytesInFlight += call.bytes();
        call.admitted();
    }

    /**
     * Removes a call that has ended, whether it was in flight or waiting, and starts the waiting calls that now fit.
     */
    void leave(RetryingCall<?, ?> call) {
        List<RetryingCall<?, ?>> next = new ArrayList<>();
        synchronized (this) {
            remove(call);
            while (!closed && !waiting.isEmpty()) {
                RetryingCall<?, ?> first = waiting.keySet().iterator().next();
                if (!hasSpaceFor(first)) {
                    break;
                }
                remove(first);
                admit(first);
                next.add(first);
            }
            if (inFlight.isEmpty()) {
                notifyAll();
            }
        }
        next.forEach(first -> first.begin(true));
    }

    private void remove(RetryingCall<?, ?> call) {
        if (inFlight.remove(call)) {
            bytesInFlight -= call.bytes();
            return;
        }
        Optional<ScheduledFuture<?>> timer = waiting.remove(call);
        if (timer != null) {
            bytesWaiting -= call.bytes();
            timer.ifPresent(set -> set.cancel(false));
        }
    }

    /** Halves the limit, because a server has answered "too many requests". */
    synchronized void onTooMany() {
        long now = System.nanoTime();
        if (now - halvedAtNanos >= HALVING_PAUSE_NANOS) {
            halvedAtNanos = now;
            allowed = Math.max(1, Math.min(allowed, inFlight.size()) / 2);
        }
    }

    synchronized void onResponse() {
        allowed = Math.min(limits.maxCalls(), allowed + 1 / allowed);
    }

    /** Returns the current limit on calls in flight. */
    public synchronized int allowed() {
        return (int) allowed;
    }

    /** Refuses all further calls, fails the waiting calls, and cancels the calls in flight. */
    void close() {
        List<RetryingCall<?, ?>> queued;
        List<RetryingCall<?, ?>> running;
        synchronized (this) {
            closed = true;
            queued = List.copyOf(waiting.keySet());
            running = List.copyOf(inFlight);
        }
        queued.forEach(RetryingCall::clientClosed);
        running.forEach(call -> call.cancelAttempt("the client was closed"));
    }

    /** Waits a few seconds at most until the calls in flight have ended. */
    synchronized void awaitIdle() {
        long end = System.nanoTime() + IDLE_NANOS;
        try {
            for (long left = IDLE_NANOS; !inFlight.isEmpty() && left > 0; left = end - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
