package io.lockstep.client.internal.lock;

import io.lockstep.client.internal.stream.WatchEvents;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Notifies a listener of true, false, true and so on, one at a time. A slow listener costs no memory: its backlog is a number. */
final class Alternation {
    private final Executor threads;
    private final Consumer<Boolean> listener;

    /** Any thread adds, and the listener's thread subtracts. That also passes the next field from one such thread to the next. */
    private final AtomicLong backlog = new AtomicLong();

    private boolean state;

    Alternation(Executor threads, Consumer<Boolean> listener) {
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
            WatchEvents.report(mistake);
        } finally {
            if (backlog.decrementAndGet() > 0) {
                threads.execute(this::deliver);
            }
        }
    }
}
