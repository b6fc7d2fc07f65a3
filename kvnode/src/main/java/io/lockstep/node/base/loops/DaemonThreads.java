package io.lockstep.node.base.loops;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/** Creates and ends daemon threads, which don't keep the process alive. The threads of a pool are numbered. */
public final class DaemonThreads implements ThreadFactory {
    /** How long a closing node waits for a thread that uses its files. Only a disk that hangs should take so long. */
    public static final Duration END_TIMEOUT = Duration.ofSeconds(30);

    private final String prefix;

    /** The number of threads created. Any thread that submits a task to the pool may increment it. */
    private final AtomicInteger count = new AtomicInteger();

    /**
     * @param prefix the part of each thread's name before its number
     */
    public DaemonThreads(String prefix) {
        this.prefix = prefix;
    }

    @Override
    public Thread newThread(Runnable task) {
        return newThread(task, prefix + count.incrementAndGet());
    }

    /** Wraps a task to log its exception. A scheduled executor would hide the exception, and stop repeating. */
    public static Runnable loggingFailure(Logger log, String message, Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                log.error(message, e);
            }
        };
    }

    /** Lets a pool finish its tasks, and waits for that. Warns in {@code log} after {@link #END_TIMEOUT}. */
    public static void finish(ExecutorService pool, Logger log) {
        pool.shutdown();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(pool, END_TIMEOUT)) {
            log.warn("a task did not end within {} s, and the node closes without it", END_TIMEOUT.toSeconds());
        }
    }

    /** Like {@link #finish}, but interrupts the running tasks and drops the waiting ones. */
    public static void stop(ExecutorService pool, Logger log) {
        pool.shutdownNow();
        finish(pool, log);
    }

    public static Thread newThread(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
