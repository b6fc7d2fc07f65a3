package io.lockstep.client.internal.stream;

import io.lockstep.client.WatchEvent;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Hands the events of a watch to a subscriber, as many as it has requested. While it requests none, the watch's thread waits here,
 * and the client requests nothing more of the server. So one answer of the server is in memory, and no queue is needed.
 *
 * <p>The rules of reactive streams want one signal at a time, also if the subscriber or the client ends the subscription on another
 * thread. So there is one {@linkplain #busy right to signal}: whoever has it hands over what has come meanwhile.
 *
 * <p>Locked between the watch's thread, those of the subscriber, and the one that closes the client.
 */
final class WatchSubscription implements Flow.Subscription {
    private final Flow.Subscriber<? super WatchEvent> subscriber;
    private final WatchPublisher publisher;
    private final Runnable clientCloses = () -> end(Flow.Subscriber::onComplete);

    private long requested;
    /** A signal is on its way to the subscriber. */
    private boolean busy = true;
    /** No further event is wanted. */
    private boolean over;

    private @Nullable Last last;
    private @Nullable WatchStream watch;

    /** The signal after which there is no other. */
    private interface Last {
        void to(Flow.Subscriber<?> subscriber);
    }

    WatchSubscription(Flow.Subscriber<? super WatchEvent> subscriber, WatchPublisher publisher) {
        this.subscriber = subscriber;
        this.publisher = publisher;
    }

    void start() {
        publisher.channels().register(clientCloses);
        WatchStream started;
        try {
            started = publisher.source().watch(this::next, failure -> end(to -> to.onError(failure)));
        } catch (RuntimeException ofAnInterceptor) {
            closeWatch();
            throw ofAnInterceptor;
        }
        synchronized (this) {
            watch = started;
        }
        if (publisher.waits()) {
            started.awaitStart();
            subscribe();
        } else {
            var unused = started.whenStarted()
                    .whenComplete((same, failure) -> publisher.executor().execute(this::subscribe));
        }
    }

    /** The first signal. Events wait for it. */
    private void subscribe() {
        try {
            subscriber.onSubscribe(this);
        } catch (RuntimeException mistake) {
            cancel();
            throw mistake;
        } finally {
            release();
        }
    }

    /** Runs on the watch's thread, which may wait. */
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

    /** False: the subscription has ended. */
    private synchronized boolean awaitTurn() {
        boolean interrupted = false;
        while (!over && (busy || requested == 0)) {
            try {
                wait();
            } catch (InterruptedException unheeded) {
                interrupted = true; // The event must not be lost.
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

    /** A signal was delivered. */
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
            // Not here: the subscriber may be in the middle of its own call of request.
            publisher.executor().execute(() -> signal.to(subscriber));
        }
    }

    private void closeWatch() {
        publisher.channels().unregister(clientCloses);
        WatchStream closed;
        synchronized (this) {
            closed = watch;
        }
        if (closed != null) {
            closed.close();
        }
    }
}
