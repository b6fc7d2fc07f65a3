package io.lockstep.client.internal.call;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The threads on which the user's futures complete. They may block, unlike the event loop, and end when idle. When the
 * queue is full, the event loop runs the completion itself, which slows the answers down to the speed of the user's
 * code. Listeners may block for long, so they have threads of their own: otherwise a few of them would hold up all
 * futures.
 */
public final class Callbacks implements AutoCloseable {
    private static final int MAX_THREADS = 4;
    private static final int MAX_QUEUED = 10_000;
    private static final long IDLE_SECONDS = 10;
    private static final long TERMINATION_SECONDS = 5;

    private final ThreadPoolExecutor own;
    private final ThreadPoolExecutor blocking;
    private final Delivery delivery;

    public Callbacks(@Nullable Executor users) {
        this.own = new ThreadPoolExecutor(
                MAX_THREADS,
                MAX_THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(MAX_QUEUED),
                task -> new CallbackThread(this, task),
                (task, pool) -> task.run());
        own.allowCoreThreadTimeOut(true);
        this.blocking = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                task -> new CallbackThread(this, task),
                (task, pool) -> task.run());
        this.delivery = new Delivery(users == null ? own : orHere(users), blocking);
    }

    /** Runs what the user's executor rejects on the present thread: somebody waits for the future. */
    private static Executor orHere(Executor users) {
        return task -> {
            try {
                users.execute(task);
            } catch (RejectedExecutionException full) {
                task.run();
            }
        };
    }

    /** Has one thread for each listener that runs and for each host name that is looked up. */
    public Executor blocking() {
        return blocking;
    }

    public Delivery delivery() {
        return delivery;
    }

    /** Ends the threads when their tasks are done. Blocks until then, for at most 5 s. */
    @Override
    public void close() {
        own.shutdown();
        blocking.shutdown();
        if (Thread.currentThread() instanceof CallbackThread thread && thread.owner == this) {
            return; // a callback that closes the client must not wait for itself
        }
        try {
            own.awaitTermination(TERMINATION_SECONDS, TimeUnit.SECONDS);
            blocking.awaitTermination(TERMINATION_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static final class CallbackThread extends Thread {
        private static final AtomicInteger COUNT = new AtomicInteger();
        private final Callbacks owner;

        CallbackThread(Callbacks owner, Runnable task) {
            super(task, "lockstep-client-callback-" + COUNT.incrementAndGet());
            this.owner = owner;
            setDaemon(true);
        }
    }
}
