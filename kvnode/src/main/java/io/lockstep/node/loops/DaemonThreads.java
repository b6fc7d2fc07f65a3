package io.lockstep.node.loops;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/** Creates daemon threads, which don't keep the process alive. The threads of a pool are numbered. */
public final class DaemonThreads implements ThreadFactory {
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

    public static Thread newThread(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
