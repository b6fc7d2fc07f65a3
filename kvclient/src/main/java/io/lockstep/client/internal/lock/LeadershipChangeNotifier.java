package io.lockstep.client.internal.lock;

import io.lockstep.client.internal.stream.WatchEventDispatcher;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Notifies a listener each time a candidate wins or loses the leadership, one call at a time. The two states alternate,
 * so the backlog of a slow listener is just a count, and costs no memory.
 */
final class LeadershipChangeNotifier {
    private final Executor threads;
    private final Consumer<Boolean> listener;

    /**
     * The number of pending notifications. Any thread increments it, and the listener's thread decrements it. These
     * updates also make {@code state} visible to the next listener thread.
     */
    private final AtomicLong backlog = new AtomicLong();

    private boolean state;

    LeadershipChangeNotifier(Executor threads, Consumer<Boolean> listener) {
        this.threads = threads;
        this.listener = listener;
    }

    void flip() {
        if (backlog.getAndIncrement() == 0) {
            threads.execute(this::deliver);
        }
    }

    private void deliver() {
        state = !state;
        try {
            listener.accept(state);
        } catch (RuntimeException mistake) {
            WatchEventDispatcher.report(mistake);
        } finally {
            if (backlog.decrementAndGet() > 0) {
                threads.execute(this::deliver);
            }
        }
    }
}
