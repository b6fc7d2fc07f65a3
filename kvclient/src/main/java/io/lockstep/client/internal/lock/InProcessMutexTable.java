package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets only one thread of a client at a time compete for a mutex. Any number of waiting threads then cost the cluster
 * one key and one watch, and they exclude each other even after the lock was lost. A name has an in-process lock, its
 * gate, only while a thread holds it or waits for it. Thread safe.
 */
public final class InProcessMutexTable {
    private final Map<ByteString, Gate> byName = new ConcurrentHashMap<>();

    /** Set by the thread that closes the client, read by the waiting threads. */
    private volatile boolean closed;

    /** The in-process lock for one mutex name. Only the thread that holds the gate calls its methods. */
    public final class Gate {
        private final ByteString name;
        private final Semaphore turn = new Semaphore(1, true);

        /**
         * The thread that holds the gate. A thread writes this field only while it holds the semaphore, and compares it
         * only with itself.
         */
        private volatile @Nullable Thread owner;

        private long reentries;

        /** How many threads hold the gate or wait for it. Changed only inside {@code byName.compute}. */
        private int users;

        /** Written by the thread that holds the gate, read by threads that have given up waiting. */
        private volatile @Nullable LockQueueEntry entry;

        private Gate(ByteString name) {
            this.name = name;
        }

        public void hold(LockQueueEntry won) {
            entry = won;
        }

        public boolean hasPlace() {
            return entry != null;
        }

        public LockQueueEntry entry() {
            return Objects.requireNonNull(entry);
        }

        public void reenter() {
            reentries++;
        }

        public boolean isReentered() {
            return reentries > 0;
        }

        /** Undoes one {@link #reenter} or, if there is none, releases the gate. */
        public void exit() {
            if (isReentered()) {
                reentries--;
                return;
            }
            entry = null;
            owner = null;
            turn.release();
            forget();
        }

        private boolean await(long timeoutNanos, boolean interruptible) throws InterruptedException {
            if (interruptible) {
                return turn.tryAcquire(timeoutNanos, TimeUnit.NANOSECONDS);
            }
            if (timeoutNanos == 0) {
                return turn.tryAcquire();
            }
            turn.acquireUninterruptibly();
            return true;
        }

        private void forget() {
            byName.compute(name, (same, gate) -> --users == 0 ? null : this);
        }
    }

    /** Returns the gate if this thread holds it. */
    public @Nullable Gate ofThisThread(ByteString name) {
        Gate gate = byName.get(name);
        return gate != null && Thread.currentThread().equals(gate.owner) ? gate : null;
    }

    /** Whether some thread of this client holds the lock in the cluster. */
    public boolean isHeld(ByteString name) {
        Gate gate = byName.get(name);
        LockQueueEntry entry = gate == null ? null : gate.entry;
        return entry != null && entry.isHeld();
    }

    /**
     * Waits until the earlier threads have released the gate. Returns null after the timeout, or if the client is
     * closed.
     *
     * @param interruptible if false, the timeout must be either zero or unlimited
     */
    public @Nullable Gate pass(ByteString name, long timeoutNanos, boolean interruptible) throws InterruptedException {
        Gate gate = byName.compute(name, (same, known) -> {
            Gate joined = known == null ? new Gate(name) : known;
            joined.users++;
            return joined;
        });
        boolean passed = false;
        try {
            if (closed || !gate.await(timeoutNanos, interruptible)) {
                return null;
            }
            if (closed) {
                gate.turn.release(); // wakes the next thread
                return null;
            }
            gate.owner = Thread.currentThread();
            passed = true;
            return gate;
        } finally {
            if (!passed) {
                gate.forget();
            }
        }
    }

    /** Ends all waits. */
    public void close() {
        closed = true;
        byName.values().forEach(gate -> gate.turn.release());
    }

    public boolean isClosed() {
        return closed;
    }

    /** Returns the number of mutex names in use. */
    public int size() {
        return byName.size();
    }
}
