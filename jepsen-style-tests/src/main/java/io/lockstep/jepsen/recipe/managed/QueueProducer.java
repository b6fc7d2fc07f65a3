package io.lockstep.jepsen.recipe.managed;

import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.WorkQueue;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.recipe.EnqueueAttempt;
import io.lockstep.jepsen.recipe.RecipeUserContext;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Adds items to a queue with {@code commitOnce}, on its own thread. Each transaction also writes the item's name to a
 * key, so that the log shows it. Some transactions have a condition that is false.
 */
final class QueueProducer implements Runnable {
    static final String PRODUCED = "produced";

    private static final int PAUSE_MILLIS = 400;
    private static final int ONE_IN_SO_MANY_IS_REFUSED = 10;

    private final RecipeUserContext context;
    private final WorkQueue queue;
    private final List<EnqueueAttempt> added =
            new CopyOnWriteArrayList<>(); // written by this thread, read by the owner

    QueueProducer(RecipeUserContext context) {
        this.context = context;
        this.queue = context.keys().queue(QueueJobHandler.QUEUE);
    }

    List<EnqueueAttempt> added() {
        return added;
    }

    @Override
    public void run() {
        context.repeat(() -> {
            context.pauseUpTo(PAUSE_MILLIS);
            String value = JobFailureMode.pick(context.random()).named(context.name() + "-" + added.size());
            long sentNanos = System.nanoTime();
            Outcome outcome = add(value);
            added.add(new EnqueueAttempt(value, sentNanos, System.nanoTime(), outcome));
        });
    }

    private Outcome add(String value) {
        Compare condition =
                context.oneIn(ONE_IN_SO_MANY_IS_REFUSED) ? Compare.exists("nothing") : Compare.missing("nothing");
        try {
            Txn txn = Txn.when(condition).then(queue.adding(value), Op.put(PRODUCED, value));
            return context.keys().commitOnce(txn).succeeded() ? Outcome.OK : Outcome.FAIL;
        } catch (ClientException e) {
            return RecipeUserContext.outcomeOf(e);
        }
    }
}
