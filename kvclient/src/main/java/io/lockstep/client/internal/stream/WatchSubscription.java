package io.lockstep.client.internal.stream;

import io.lockstep.client.WatchEvent;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.Futures;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Passes the events of a watch to a subscriber, as many as it has requested. Without demand, the watch's thread waits
 * here, and the client requests nothing more from the server. So only one response is in memory, and no queue is needed.
 *
 * <p>Reactive Streams allows only one signal at a time, even if the subscriber or the client ends the subscription on
 * another thread. So only the thread that has set {@link #busy} may signal, and it also delivers a final signal that
 * arrives meanwhile.
 *
 * <p>The lock is shared by the watch's thread, the subscriber's threads and the thread that closes the client.
 */
final class WatchSubscription implements Flow.Subscription {
    private final Flow.Subscriber<? super WatchEvent> subscriber;
    private final WatchPublisher publisher;
    private final Runnable clientCloses = () -> end(Flow.Subscriber::onComplete);

    private long requested;
    /** Whether a signal is being delivered to the subscriber. */
    private boolean busy = true;
    /** Whether the subscription has ended, so that no further event is delivered. */
    private boolean over;

    private @Nullable Last last;
    private @Nullable ResumableWatch watch;

    /** The final signal: {@code onComplete} or {@code onError}. */
    private interface Last {
        void to(Flow.Subscriber<?> subscriber);
    }

    WatchSubscription(Flow.Subscriber<? super WatchEvent> subscriber, WatchPublisher publisher) {
        this.subscriber = subscriber;
        this.publisher = publisher;
    }

    void start() {
        publisher.balancer().register(clientCloses);
        ResumableWatch started;
        try {
            started = publisher.source().watch(this::next, failure -> end(to -> to.onError(failure)));
        } catch (RuntimeException ofAnInterceptor) {
            closeWatch();
            throw ofAnInterceptor;
        }
        synchronized (this) {
            watch = started;
        }
        if (!publisher.waits()) {
            started.startedOrClosed().whenCompleteAsync((same, failure) -> subscribe(failure), publisher.executor());
            return;
        }
        RuntimeException failure = null;
        try {
            BlockingCallAdapter.call(delivery -> started.startedOrClosed());
        } catch (RuntimeException notStarted) {
            failure = notStarted;
        }
        subscribe(failure);
    }

    /** Calls {@code onSubscribe}, which must precede all events, and also the failure of a watch that did not start. */
    private void subscribe(@Nullable Throwable failure) {
        if (failure != null && !publisher.balancer().isClosed()) {
            end(to -> to.onError(Futures.cause(failure)));
        }
        try {
            subscriber.onSubscribe(this);
        } catch (RuntimeException mistake) {
            cancel();
            throw mistake;
        } finally {
            release();
        }
    }

    /** Delivers an event once there is demand. Runs on the watch's thread, which may block. */
    private void next(WatchEvent event) {
        if (!awaitTurn()) {
            return;
        }
        try {
            subscriber.onNext(event);
        } catch (RuntimeException mistake) {
            cancel();
            throw mistake;
        } finally {
            release();
        }
    }

    /** Waits for demand and for the right to signal. Returns false if the subscription has ended. */
    private synchronized boolean awaitTurn() {
        boolean interrupted = false;
        while (!over && (busy || requested == 0)) {
            try {
                wait();
            } catch (InterruptedException unheeded) {
                interrupted = true; // keep waiting, since the event must not be lost
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        if (over) {
            return false;
        }
        busy = true;
        if (requested != Long.MAX_VALUE) {
            requested--;
        }
        return true;
    }

    /** Gives up the right to signal, and delivers the final signal if it has arrived meanwhile. */
    private void release() {
        Last next;
        synchronized (this) {
            next = last;
            last = null;
            busy = false;
            notifyAll();
        }
        if (next != null) {
            next.to(subscriber);
        }
    }

    @Override
    public void request(long count) {
        if (count < 1) {
            end(to ->
                    to.onError(new IllegalArgumentException("requested " + count + " events; it must be at least 1")));
            return;
        }
        synchronized (this) {
            requested = requested + count < 0 ? Long.MAX_VALUE : requested + count;
            notifyAll();
        }
    }

    @Override
    public void cancel() {
        synchronized (this) {
            over = true;
            last = null;
            notifyAll();
        }
        closeWatch();
    }

    private void end(Last signal) {
        boolean atOnce;
        synchronized (this) {
            if (over) {
                return;
            }
            over = true;
            atOnce = !busy;
            last = atOnce ? null : signal;
            notifyAll();
        }
        closeWatch();
        if (atOnce) {
            // Signal on another thread, since the subscriber may be inside its own call of request().
            publisher.executor().execute(() -> signal.to(subscriber));
        }
    }

    private void closeWatch() {
        publisher.balancer().unregister(clientCloses);
        ResumableWatch closed;
        synchronized (this) {
            closed = watch;
        }
        if (closed != null) {
            closed.close();
        }
    }
}
