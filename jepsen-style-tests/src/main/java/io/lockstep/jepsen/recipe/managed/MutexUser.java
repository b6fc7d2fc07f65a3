package io.lockstep.jepsen.recipe.managed;

import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.LockLost;
import io.lockstep.client.Mutex;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.recipe.Addition;
import io.lockstep.jepsen.recipe.Fenced;
import io.lockstep.jepsen.recipe.Hold;
import io.lockstep.jepsen.recipe.Workplace;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Increments a number under a mutex, with a read and a fenced write, on its own thread. Only the mutex prevents lost
 * increments.
 */
final class MutexUser implements Runnable {
    static final String NAME = "mutex";

    private static final String NUMBER = "mutex.number";
    private static final int MAX_INCREMENTS = 3;
    private static final int PAUSE_MILLIS = 20;

    private final Workplace place;
    private final Mutex mutex;
    private final List<Hold> holds =
            new CopyOnWriteArrayList<>(); // both lists: written by this thread, read by the owner
    private final List<Addition> increments = new CopyOnWriteArrayList<>();

    /** @param mutex may be shared with other users */
    MutexUser(Workplace place, Mutex mutex) {
        this.place = place;
        this.mutex = mutex;
    }

    List<Hold> holds() {
        return holds;
    }

    List<Addition> increments() {
        return increments;
    }

    @Override
    public void run() {
        place.repeat(() -> {
            if (tryLock()) {
                try {
                    use(mutex.held());
                } finally {
                    unlock();
                }
            }
            place.pauseUpTo(PAUSE_MILLIS);
        });
    }

    private boolean tryLock() {
        try {
            return mutex.tryLock(Workplace.TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private void unlock() {
        try {
            mutex.unlock();
        } catch (LockLost unlockedAllTheSame) {
            // The lock was already lost. The hold's record ends at the last moment when it was known to be valid.
        }
    }

    private void use(Compare held) {
        long acquiredNanos = System.nanoTime();
        long heldNanos = acquiredNanos - 1; // the lease may have ended before the answer arrived
        long revision = mutex.revision();
        String holder = place.name() + "-" + holds.size();
        List<Hold.Mark> marks = new ArrayList<>();
        for (int left = 1 + place.random().nextInt(MAX_INCREMENTS); left > 0; left--) {
            String value = holder + "." + marks.size();
            Fenced outcome = increment(held, value);
            long nowNanos = System.nanoTime();
            marks.add(new Hold.Mark(value, outcome, nowNanos));
            heldNanos = mutex.isHeld() ? nowNanos : heldNanos;
            if (outcome != Fenced.DONE) {
                break; // Stop after this write: it may still be in flight, and could overwrite the next increment.
            }
        }
        holds.add(new Hold(place.prefix() + NAME, holder, 1, 1, revision, acquiredNanos, heldNanos, marks));
    }

    private Fenced increment(Compare held, String mark) {
        long sentNanos = System.nanoTime();
        try {
            long next = number() + 1;
            place.pauseUpTo(PAUSE_MILLIS);
            Txn write = Txn.when(held).then(Op.put(NUMBER, Long.toString(next)), Op.put(Hold.marksOf(NAME), mark));
            boolean done = place.keys().commit(write).succeeded();
            increments.add(
                    new Addition(1, sentNanos, System.nanoTime(), done ? Outcome.OK : Outcome.FAIL, done ? next : 0));
            return done ? Fenced.DONE : Fenced.REFUSED;
        } catch (ClientException e) {
            increments.add(new Addition(1, sentNanos, System.nanoTime(), Workplace.outcomeOf(e), 0));
            return Fenced.UNKNOWN;
        }
    }

    /** Records a read of the number. After the last increment, a read must show the sum of all. */
    void read() {
        increments.add(Addition.of(0, this::number));
    }

    private long number() {
        return place.keys().get(NUMBER).map(Long::parseLong).orElse(0L);
    }
}
