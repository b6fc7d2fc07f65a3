package io.lockstep.harness.process;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Starts and stops threads that work alongside a test, such as the users of recipes. One thread owns it. */
public final class BackgroundThreadGroup {
    private final List<Thread> threads = new ArrayList<>();
    /** Written by the group's threads, read by the owner. */
    private final List<String> uncaughtExceptions = new CopyOnWriteArrayList<>();

    private volatile boolean working = true; // set by the owner, read by the group's threads

    /** Starts a task that ends when {@link #isWorking} turns false. */
    public void start(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((who, e) -> {
            uncaughtExceptions.add(name + " got " + e);
            who.getThreadGroup().uncaughtException(who, e); // prints the stack trace
        });
        threads.add(thread);
        thread.start();
    }

    public void start(Runnable user) {
        start(user.getClass().getSimpleName(), user);
    }

    /** Starts a thread that pauses and runs a step, again and again, until the group stops. */
    public void repeat(String name, long pauseMillis, Runnable step) {
        start(name, () -> {
            while (working) {
                Wait.millis(pauseMillis);
                step.run();
            }
        });
    }

    public boolean isWorking() {
        return working;
    }

    /** Asks all threads to stop. */
    public void stop() {
        working = false;
    }

    /** Stops the threads, and waits for them. Returns whether all have ended. */
    public boolean join(long deadlineNanos) {
        stop();
        for (Thread thread : threads) {
            try {
                thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime())));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted", e);
            }
        }
        return threads.stream().noneMatch(Thread::isAlive);
    }

    /** Returns the exceptions that have killed threads. */
    public List<String> uncaughtExceptions() {
        return uncaughtExceptions;
    }
}
