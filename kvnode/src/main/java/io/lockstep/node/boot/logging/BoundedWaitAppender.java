package io.lockstep.node.boot.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import com.google.common.util.concurrent.Uninterruptibles;
import io.lockstep.node.base.loops.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps a log on a hung disk, or a pipe that nobody reads, from blocking the threads that log.
 *
 * <p>Another thread writes each event. The caller waits for that, so that a crash loses no line. Once such a wait has
 * timed out, nobody waits until the writer has caught up. Events that don't fit into the queue are dropped and counted.
 */
final class BoundedWaitAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    static final String NAME = "bounded-wait";
    static final int MAX_QUEUED_EVENTS = 1_000;

    /** Half of the default election timeout, because the caller may be a thread that sends heartbeats. */
    private static final Duration WRITE_TIMEOUT = Duration.ofMillis(500);

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(5);

    private final Appender<ILoggingEvent> target;
    private final boolean needsCaller;
    private final ThreadPoolExecutor writer = new ThreadPoolExecutor(
            1,
            1,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_QUEUED_EVENTS),
            task -> DaemonThreads.newThread(task, "lockstep-log"));

    /** The threads that log increment it, and the writer resets it. */
    private final AtomicLong dropped = new AtomicLong();

    /** The newest write that its caller has left unfinished. The threads that log share it. */
    private volatile Future<?> backlog = CompletableFuture.completedFuture(null);

    /** @param needsCaller whether the target prints the place in the code, which only the logging thread can find */
    BoundedWaitAppender(Appender<ILoggingEvent> target, boolean needsCaller) {
        this.needsCaller = needsCaller;
        this.target = target;
        writer.allowCoreThreadTimeOut(true);
        setContext(target.getContext());
        setName(NAME);
    }

    @Override
    protected void append(ILoggingEvent event) {
        event.prepareForDeferredProcessing();
        if (needsCaller) {
            event.getCallerData();
        }
        try {
            Future<?> write = writer.submit(() -> write(event));
            if (!backlog.isDone() || !await(write, WRITE_TIMEOUT)) {
                backlog = write;
            }
        } catch (RejectedExecutionException full) {
            dropped.incrementAndGet();
        }
    }

    private void write(ILoggingEvent event) {
        target.doAppend(event);
        if (dropped.get() > 0 && writer.getQueue().isEmpty()) {
            Logger logger = ((LoggerContext) getContext()).getLogger(BoundedWaitAppender.class);
            String text = dropped.getAndSet(0) + " lines were dropped, because this log could not be written in time;"
                    + " check its disk, or the program that reads it";
            target.doAppend(new LoggingEvent(Logger.FQCN, logger, Level.WARN, text, null, null));
        }
    }

    private static boolean await(Future<?> write, Duration timeout) {
        try {
            Uninterruptibles.getUninterruptibly(write, timeout);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    /** Waits a few seconds at most for the queued events. */
    void flush() {
        await(backlog, FLUSH_TIMEOUT);
    }

    @Override
    public void stop() {
        super.stop();
        flush();
        writer.shutdown();
        target.stop();
    }
}
