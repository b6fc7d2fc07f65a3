package io.lockstep.harness.process;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Runs a task at a fixed rate. The schedule never shifts: after a delay, the ticks that are overdue run at once. A task
 * that counts latency from its scheduled time therefore charges a stall to every call that it delayed.
 */
public final class Pacer implements AutoCloseable {
    private static final long STOP_TIMEOUT_SECONDS = 30;

    /** One run of the task. Ticks are numbered from 0, and scheduled in the time of {@link System#nanoTime}. */
    public interface Tick {
        void run(long number, long dueNanos) throws InterruptedException;
    }

    private final Thread thread;

    /** The time from which no tick is scheduled, or 0. The owner's thread writes it, and the pacer's reads it. */
    private volatile long endNanos;

    /** Prepares a pacer with a thread of its own, which runs from {@link #start} until it is stopped or closed. */
    public Pacer(String name, int perSecond, Tick tick) {
        thread = new Thread(() -> paceUntilEnd(perSecond, tick), name);
        thread.setDaemon(true);
    }

    /** Runs {@code count} ticks on the calling thread. */
    public static void run(int perSecond, long count, Tick tick) throws InterruptedException {
        long beginNanos = System.nanoTime();
        for (long number = 0; number < count; number++) {
            long dueNanos = beginNanos + (long) (number * 1e9 / perSecond);
            sleepUntil(dueNanos);
            tick.run(number, dueNanos);
        }
    }

    /** Returns as soon as {@link System#nanoTime} has reached this value. */
    public static void sleepUntil(long dueNanos) throws InterruptedException {
        // Unlike TimeUnit's sleep, this one notices an interrupt even if no time is left.
        Thread.sleep(Duration.ofNanos(Math.max(0, dueNanos - System.nanoTime())));
    }

    private void paceUntilEnd(int perSecond, Tick tick) {
        try {
            run(perSecond, Long.MAX_VALUE, (number, dueNanos) -> {
                if (endNanos == 0 || dueNanos - endNanos < 0) {
                    tick.run(number, dueNanos);
                } else {
                    close();
                }
            });
        } catch (InterruptedException closed) {
            // This is how the thread ends.
        }
    }

    public void start() {
        thread.start();
    }

    /** Ends the schedule now, and waits up to 30 s for the ticks that are overdue. */
    public void stop() throws InterruptedException {
        endNanos = System.nanoTime();
        try {
            TimeUnit.SECONDS.timedJoin(thread, STOP_TIMEOUT_SECONDS);
        } finally {
            close();
        }
    }

    /** Interrupts the current tick and drops the rest, without waiting. */
    @Override
    public void close() {
        thread.interrupt();
    }
}
