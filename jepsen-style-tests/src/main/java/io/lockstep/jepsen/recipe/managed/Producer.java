package io.lockstep.jepsen.recipe.managed;

import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.WorkQueue;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.recipe.Added;
import io.lockstep.jepsen.recipe.Workplace;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Adds items to a queue with {@code commitOnce}, on its own thread. Each transaction also writes the item's name to a
 * key, so that the log shows it. Some transactions have a condition that is false.
 */
final class Producer implements Runnable {
    static final String PRODUCED = "produced";

    private static final int PAUSE_MILLIS = 400;
    private static final int ONE_IN_SO_MANY_IS_REFUSED = 10;

    private final Workplace place;
    private final WorkQueue queue;
    private final List<Added> added = new CopyOnWriteArrayList<>(); // written by this thread, read by the owner

    Producer(Workplace place) {
        this.place = place;
        this.queue = place.keys().queue(Handler.QUEUE);
    }

    List<Added> added() {
        return added;
    }

    @Override
    public void run() {
        place.repeat(() -> {
            place.pauseUpTo(PAUSE_MILLIS);
            String value = Job.pick(place.random()).named(place.name() + "-" + added.size());
            long sentNanos = System.nanoTime();
            Outcome outcome = add(value);
            added.add(new Added(value, sentNanos, System.nanoTime(), outcome));
        });
    }

    private Outcome add(String value) {
        Compare condition =
                place.oneIn(ONE_IN_SO_MANY_IS_REFUSED) ? Compare.exists("nothing") : Compare.missing("nothing");
        try {
            Txn txn = Txn.when(condition).then(queue.adding(value), Op.put(PRODUCED, value));
            return place.keys().commitOnce(txn).succeeded() ? Outcome.OK : Outcome.FAIL;
        } catch (ClientException e) {
            return Workplace.outcomeOf(e);
        }
    }
}
