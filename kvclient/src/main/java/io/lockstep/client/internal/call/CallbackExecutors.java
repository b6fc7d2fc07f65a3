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
 * The threads on which the user's futures complete. They may block, unlike the event loop, and end when idle. Listeners
 * may block for a long time, so each has its own thread: otherwise a few of them would delay all futures.
 *
 * <p>The queue of completions has no fixed limit. The user's calls bound it instead: it has at most one entry for each
 * future that the user has requested and that is not complete yet. With a limit, the overflow would have to be dropped,
 * so that a future never completes, or run on the event loop, where blocking user code would stop all calls and
 * keep-alives. The event loop runs a completion only if the user's executor is a direct executor.
 */
public final class CallbackExecutors implements AutoCloseable {
    private static final int MAX_THREADS = 4;
    private static final long IDLE_SECONDS = 10;
    private static final long TERMINATION_SECONDS = 5;

    private final ThreadPoolExecutor own;
    private final ThreadPoolExecutor blocking;
    private final ResultDelivery delivery;

    public CallbackExecutors(@Nullable Executor users) {
        this.own = new ThreadPoolExecutor(
                MAX_THREADS,
                MAX_THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> new CallbackThread(this, task),
                this::runAfterClose);
        own.allowCoreThreadTimeOut(true);
        this.blocking = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                task -> new CallbackThread(this, task),
                this::runAfterClose);
        this.delivery = new ResultDelivery(users == null ? own : new Guarded(users), blocking);
    }

    /** Runs a task that the closed pool has rejected, since a caller may still be waiting for its future. */
    private void runAfterClose(Runnable task, ThreadPoolExecutor closed) {
        if (EventLoop.isCurrentThread()) {
            new CallbackThread(this, task).start();
        } else {
            task.run();
        }
    }

    /**
     * Wraps the user's executor. If that executor rejects a task, or tries to run it on the event loop because it is
     * full, the task runs on the client's own threads.
     */
    private final class Guarded implements Executor {
        private final Executor users;

        /** Whether the executor is known to have its own threads. Set by those threads, read by the event loop. */
        private volatile boolean hasThreads;

        Guarded(Executor users) {
            this.users = users;
            this.hasThreads = users instanceof ThreadPoolExecutor;
        }

        @Override
        public void execute(Runnable task) {
            Thread submitter = Thread.currentThread();
            try {
                users.execute(() -> run(task, submitter));
            } catch (RejectedExecutionException full) {
                own.execute(task);
            }
        }

        private void run(Runnable task, Thread submitter) {
            if (!hasThreads && !Thread.currentThread().equals(submitter)) {
                hasThreads = true;
            }
            if (hasThreads && EventLoop.isCurrentThread()) {
                own.execute(task);
            } else {
                task.run();
            }
        }
    }

    /** Returns an executor with one thread for each running listener and each host name lookup. */
    public Executor blocking() {
        return blocking;
    }

    public ResultDelivery delivery() {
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
        private final CallbackExecutors owner;

        CallbackThread(CallbackExecutors owner, Runnable task) {
            super(task, "lockstep-client-callback-" + COUNT.incrementAndGet());
            this.owner = owner;
            setDaemon(true);
        }
    }
}
