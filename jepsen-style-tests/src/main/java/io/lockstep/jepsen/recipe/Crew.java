package io.lockstep.jepsen.recipe;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Starts and stops the threads of the recipes' users. One thread owns it. */
public final class Crew {
    private final List<Thread> threads = new ArrayList<>();
    /** Written by the users' threads, read by the owner. */
    private final List<String> surprises = new CopyOnWriteArrayList<>();

    private volatile boolean working = true; // set by the owner, read by the users' threads

    public void start(Runnable user) {
        Thread thread = new Thread(user, "recipe-user-" + threads.size());
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler(
                (who, e) -> surprises.add(user.getClass().getSimpleName() + " got " + e));
        threads.add(thread);
        thread.start();
    }

    public boolean isWorking() {
        return working;
    }

    /** Asks all users to stop. */
    public void stop() {
        working = false;
    }

    /** Stops the users, and waits for them. Returns whether all have ended. */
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

    /** Returns the exceptions that have killed users. */
    public List<String> surprises() {
        return surprises;
    }
}
