package io.lockstep.examples;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** Runs the simulated users of an example, each on its own thread, until all are done or the time is up. */
final class SimulatedUsers {
    private final CountDownLatch closing = new CountDownLatch(1);
    private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
    private final List<Thread> threads = new ArrayList<>();

    /** The work of one user. */
    interface User {
        /**
         * @param number the user's index, from 0
         * @param open becomes false when the user must stop
         */
        void act(int number, BooleanSupplier open);
    }

    SimulatedUsers add(String name, int count, User user) {
        for (int number = 0; number < count; number++) {
            int own = number;
            Thread thread = new Thread(() -> act(user, own), "example-" + name + "-" + number);
            thread.setDaemon(true);
            threads.add(thread);
        }
        return this;
    }

    private void act(User user, int number) {
        try {
            user.act(number, this::isOpen);
        } catch (RuntimeException unforeseen) {
            failure.compareAndSet(null, unforeseen);
            closing.countDown();
        }
    }

    private boolean isOpen() {
        return closing.getCount() > 0;
    }

    /** Runs all users and waits for them. After {@code time} they only finish the calls that are in flight. */
    void run(Duration time) {
        threads.forEach(Thread::start);
        long end = System.nanoTime() + time.toNanos();
        try {
            for (Thread thread : threads) {
                long left = end - System.nanoTime();
                if (left > 0 && isOpen()) {
                    TimeUnit.NANOSECONDS.timedJoin(thread, left);
                }
            }
            closing.countDown();
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException interrupted) {
            closing.countDown();
            threads.forEach(Thread::interrupt);
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        }
        RuntimeException unforeseen = failure.get();
        if (unforeseen != null) {
            throw unforeseen;
        }
    }

    /** @throws CancellationException if the thread is interrupted */
    static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted");
        }
    }
}
