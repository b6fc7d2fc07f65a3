package io.lockstep.client.internal.stream;

import io.lockstep.client.Registration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Notifies the user's listeners, one event at a time and in order, on a thread that they may block. A listener gets the
 * events that are published after it was added. Its exceptions go to the thread's uncaught exception handler.
 *
 * <p>Publishing never blocks, so a source can publish under its own lock. The source keeps the queue bounded by
 * checking for space first.
 *
 * <p>The lock is shared by the source's threads, the notifying thread and the user's threads.
 */
public final class ListenerDispatcher<E> {
    private final Executor executor;
    private final ToLongFunction<E> weight;
    private final long maxWeight;
    private final List<Entry> entries = new CopyOnWriteArrayList<>();
    private final Deque<Notice<E>> queue = new ArrayDeque<>();

    private long queuedWeight;
    private boolean notifying;
    private boolean closed;

    private record Notice<E>(E event, List<? extends Consumer<E>> recipients) {}

    /**
     * @param maxWeight the queue is full when the weights of its events add up to this limit
     */
    public ListenerDispatcher(Executor executor, ToLongFunction<E> weight, long maxWeight) {
        this.executor = executor;
        this.weight = weight;
        this.maxWeight = maxWeight;
    }

    /**
     * @param first an initial event for this listener alone, or null
     */
    public synchronized Registration add(Consumer<E> listener, @Nullable E first) {
        Entry entry = new Entry(Objects.requireNonNull(listener, "listener"));
        if (!closed) {
            entries.add(entry);
            if (first != null) {
                enqueue(new Notice<>(first, List.of(entry)));
            }
        }
        return entry;
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    public synchronized void publish(E event) {
        if (!entries.isEmpty()) {
            enqueue(new Notice<>(event, List.copyOf(entries)));
        }
    }

    public synchronized boolean isFull() {
        return queuedWeight >= maxWeight;
    }

    /** Blocks while the queue is full. */
    public synchronized void awaitSpace() {
        try {
            while (isFull()) {
                wait();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Removes all listeners, and drops the undelivered events. */
    public synchronized void close() {
        closed = true;
        entries.clear();
        queue.clear();
        queuedWeight = 0;
        notifyAll();
    }

    private void enqueue(Notice<E> notice) {
        queue.add(notice);
        queuedWeight += weight.applyAsLong(notice.event());
        if (!notifying) {
            notifying = true;
            executor.execute(this::drain);
        }
    }

    private void drain() {
        for (Notice<E> notice = next(); notice != null; notice = next()) {
            for (Consumer<E> recipient : notice.recipients()) {
                recipient.accept(notice.event());
            }
        }
    }

    private synchronized @Nullable Notice<E> next() {
        Notice<E> notice = queue.poll();
        if (notice == null) {
            notifying = false;
        } else {
            queuedWeight -= weight.applyAsLong(notice.event());
            notifyAll();
        }
        return notice;
    }

    private final class Entry implements Registration, Consumer<E> {
        private final Consumer<E> listener;

        Entry(Consumer<E> listener) {
            this.listener = listener;
        }

        @Override
        public void accept(E event) {
            try {
                if (entries.contains(this)) {
                    listener.accept(event);
                }
            } catch (RuntimeException | Error mistake) {
                WatchEventDispatcher.report(mistake);
            }
        }

        @Override
        public void close() {
            entries.remove(this);
        }
    }
}
