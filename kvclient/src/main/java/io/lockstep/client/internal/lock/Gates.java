package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Lets one thread of a client at a time compete for a mutex. So many waiting threads cost the cluster one key and one watch, and they
 * exclude each other even after the lock was lost. A name has a gate only while a thread holds it or waits for it. Any thread.
 */
public final class Gates {
    private final Map<ByteString, Gate> byName = new ConcurrentHashMap<>();

    /** The threads of one name. Only the thread that has passed the gate calls its methods. */
    public final class Gate {
        private final ByteString name;
        private final ReentrantLock threads = new ReentrantLock(true);

        /** The threads that wait or have passed. Changed only inside the map's compute. */
        private int users;

        /** Written by the thread that has passed, read by those that gave up waiting. */
        private volatile @Nullable QueuePlace place;

        private Gate(ByteString name) {
            this.name = name;
        }

        public void hold(QueuePlace won) {
            place = won;
        }

        public boolean hasPlace() {
            return place != null;
        }

        public QueuePlace place() {
            return Objects.requireNonNull(place);
        }

        @SuppressWarnings("LockNotBeforeTry") // The user's unlock releases it.
        public void reenter() {
            threads.lock();
        }

        public boolean isReentered() {
            return threads.getHoldCount() > 1;
        }

        /** Undoes one {@link #reenter}, or else the {@link #pass}. */
        public void exit() {
            boolean last = !isReentered();
            if (last) {
                place = null;
            }
            threads.unlock();
            if (last) {
                forget();
            }
        }

        private void forget() {
            byName.compute(name, (same, gate) -> --users == 0 ? null : this);
        }
    }

    /** Returns the gate if this thread has passed it. */
    public @Nullable Gate ofThisThread(ByteString name) {
        Gate gate = byName.get(name);
        return gate != null && gate.threads.isHeldByCurrentThread() ? gate : null;
    }

    /** Whether some thread of this client holds the lock in the cluster. */
    public boolean isHeld(ByteString name) {
        Gate gate = byName.get(name);
        QueuePlace place = gate == null ? null : gate.place;
        return place != null && place.isHeld();
    }

    /**
     * Waits for the threads that came before. Returns null after the timeout.
     *
     * @param interruptible false: the timeout is either zero or has no limit
     */
    public @Nullable Gate pass(ByteString name, long timeoutNanos, boolean interruptible) throws InterruptedException {
        Gate gate = byName.compute(name, (same, known) -> {
            Gate joined = known == null ? new Gate(name) : known;
            joined.users++;
            return joined;
        });
        boolean passed = false;
        try {
            if (interruptible) {
                passed = gate.threads.tryLock(timeoutNanos, TimeUnit.NANOSECONDS);
            } else if (timeoutNanos == 0) {
                passed = gate.threads.tryLock();
            } else {
                gate.reenter();
                passed = true;
            }
            return passed ? gate : null;
        } finally {
            if (!passed) {
                gate.forget();
            }
        }
    }

    /** The number of names in use. */
    public int size() {
        return byName.size();
    }
}
