package io.lockstep.jepsen.recipe;

import io.lockstep.client.ClientException;
import io.lockstep.client.Lease;
import io.lockstep.client.Lock;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import java.util.ArrayList;
import java.util.List;

/**
 * Takes a read lock, a write lock or a permit, and makes fenced writes, on its own thread. It sometimes loses its lease
 * without knowing, and writes anyway.
 */
final class HoldUser implements Runnable {
    private static final String LOCK = "rw";
    private static final String PERMITS = "permits";
    private static final int PERMIT_COUNT = 2;
    private static final int MAX_MARKS = 4;
    private static final int MARK_PAUSE_MILLIS = 20;
    private static final int ONE_IN_SO_MANY_LOSES_ITS_LEASE = 12;

    private final Workplace place;
    private final int readers;
    private final List<Hold> holds = new ArrayList<>(); // written by this thread, read after it has ended

    /** @param readers the largest number of readers that can hold the lock at once */
    HoldUser(Workplace place, int readers) {
        this.place = place;
        this.readers = readers;
    }

    List<Hold> holds() {
        return holds;
    }

    @Override
    public void run() {
        place.repeat(() -> {
            Lease lease = place.openLease();
            try {
                hold(lease);
            } finally {
                lease.close();
            }
        });
    }

    private void hold(Lease lease) {
        switch (place.random().nextInt(5)) {
            case 0 -> use(lease, place.keys().writeLock(LOCK, lease, Workplace.TIMEOUT), LOCK, readers, readers);
            case 1, 2 -> use(lease, place.keys().readLock(LOCK, lease, Workplace.TIMEOUT), LOCK, 1, readers);
            default ->
                use(
                        lease,
                        place.keys().permit(PERMITS, PERMIT_COUNT, lease, Workplace.TIMEOUT),
                        PERMITS,
                        1,
                        PERMIT_COUNT);
        }
    }

    private void use(Lease lease, Lock lock, String what, int share, int capacity) {
        long acquiredNanos = System.nanoTime();
        long heldNanos = acquiredNanos;
        String holder = place.name() + "-" + holds.size();
        List<Hold.Mark> marks = new ArrayList<>();
        boolean loses = place.oneIn(ONE_IN_SO_MANY_LOSES_ITS_LEASE);
        for (int left = 1 + place.random().nextInt(MAX_MARKS); left > 0; left--) {
            place.pauseUpTo(MARK_PAUSE_MILLIS);
            String value = holder + "." + marks.size();
            Fenced outcome = mark(lock, Hold.marksOf(what), value);
            marks.add(new Hold.Mark(value, outcome, System.nanoTime()));
            long nowNanos = System.nanoTime();
            heldNanos = lock.isHeld() ? nowNanos : heldNanos;
        }
        if (loses) {
            var unused = place.revokeSecretly(lease);
            place.pauseUpTo(MARK_PAUSE_MILLIS);
            String value = holder + "." + marks.size();
            marks.add(new Hold.Mark(value, mark(lock, Hold.marksOf(what), value), System.nanoTime()));
        }
        holds.add(new Hold(
                place.prefix() + what, holder, share, capacity, lock.revision(), acquiredNanos, heldNanos, marks));
        if (place.random().nextBoolean()) {
            lock.close();
        }
    }

    private Fenced mark(Lock lock, String key, String value) {
        try {
            boolean done = place.keys()
                    .commit(Txn.when(lock.held()).then(Op.put(key, value)))
                    .succeeded();
            return done ? Fenced.DONE : Fenced.REFUSED;
        } catch (ClientException noAnswer) {
            return Fenced.UNKNOWN;
        }
    }
}
