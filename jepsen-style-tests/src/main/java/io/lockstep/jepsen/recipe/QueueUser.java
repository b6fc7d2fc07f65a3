package io.lockstep.jepsen.recipe;

import io.lockstep.client.ClientException;
import io.lockstep.client.Lease;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.client.WorkQueue;
import io.lockstep.jepsen.history.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Adds items to a queue and takes the same number, on its own thread. Finishing an item also writes a key, in the same
 * transaction. The user sometimes dies before it finishes an item, or loses its lease without knowing and tries to
 * finish the item anyway.
 */
public final class QueueUser implements Runnable {
    public static final String FINISHED = "finished/";

    private static final String NAME = "work";
    private static final int MAX_ITEMS = 3;
    private static final int WORK_MILLIS = 20;
    /** The pause after losing the lease, which lets another user take the item. */
    private static final int LOST_MILLIS = 100;

    private static final int ONE_IN_SO_MANY_DIES = 12;
    private static final int ONE_IN_SO_MANY_LOSES_ITS_LEASE = 12;

    private final Workplace place;
    private final WorkQueue queue;
    private final List<Added> added = new ArrayList<>(); // both lists are read only after this thread has ended
    private final List<Taken> taken = new ArrayList<>();

    QueueUser(Workplace place) {
        this.place = place;
        this.queue = place.keys().queue(NAME);
    }

    List<Added> added() {
        return added;
    }

    List<Taken> taken() {
        return taken;
    }

    @Override
    public void run() {
        place.repeat(() -> {
            int items = 1 + place.random().nextInt(MAX_ITEMS);
            for (int i = 0; i < items; i++) {
                add();
            }
            for (int i = 0; i < items; i++) {
                take(place.openLease(), place.oneIn(ONE_IN_SO_MANY_DIES));
            }
        });
    }

    /** Finishes the remaining items, after all users have stopped adding. Returns whether the queue is then empty. */
    boolean drain(long deadlineNanos) {
        while (System.nanoTime() - deadlineNanos < 0) {
            try {
                if (queue.length() == 0) {
                    return true;
                }
                take(place.openLease(), false);
            } catch (ClientException tryAgain) {
                place.pauseUpTo(WORK_MILLIS);
            }
        }
        return false;
    }

    private void add() {
        String value = place.name() + "-" + added.size();
        long sentNanos = System.nanoTime();
        Outcome outcome = Outcome.OK;
        try {
            queue.add(value);
        } catch (ClientException e) {
            outcome = Workplace.outcomeOf(e);
        }
        added.add(new Added(value, sentNanos, System.nanoTime(), outcome));
    }

    private void take(Lease lease, boolean dies) {
        String taker = place.name() + "-" + taken.size();
        long sentNanos = System.nanoTime();
        Optional<WorkQueue.Item> item;
        try {
            item = queue.take(lease, Duration.ofSeconds(1));
        } catch (ClientException e) {
            long answeredNanos = System.nanoTime();
            taken.add(new Taken(
                    "", taker, sentNanos, answeredNanos, answeredNanos, place.end(lease), false, Fenced.REFUSED));
            return;
        }
        long answeredNanos = System.nanoTime();
        if (item.isEmpty()) {
            lease.close();
            return;
        }
        place.pauseUpTo(WORK_MILLIS);
        long nowNanos = System.nanoTime();
        long heldNanos = lease.isAlive() ? nowNanos : answeredNanos;
        boolean lost = place.oneIn(ONE_IN_SO_MANY_LOSES_ITS_LEASE) && place.revokeSecretly(lease);
        if (lost) {
            place.pauseUpTo(LOST_MILLIS);
        }
        Fenced finished = dies ? Fenced.REFUSED : finish(item.get(), taker);
        long goneNanos = finished == Fenced.DONE ? System.nanoTime() : place.end(lease);
        lease.close();
        taken.add(new Taken(item.get().value(), taker, sentNanos, answeredNanos, heldNanos, goneNanos, lost, finished));
    }

    private static Fenced finish(WorkQueue.Item item, String taker) {
        try {
            return item.done(Txn.of(Op.put(FINISHED + item.value(), taker))) ? Fenced.DONE : Fenced.REFUSED;
        } catch (UnknownOutcome e) {
            return Fenced.UNKNOWN;
        } catch (ClientException e) {
            return Fenced.REFUSED;
        }
    }
}
