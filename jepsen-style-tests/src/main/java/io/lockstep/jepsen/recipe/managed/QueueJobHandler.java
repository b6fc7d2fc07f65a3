package io.lockstep.jepsen.recipe.managed;

import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Op;
import io.lockstep.client.QueueWorker;
import io.lockstep.client.Txn;
import io.lockstep.client.WorkQueue;
import io.lockstep.client.WorkerOptions;
import io.lockstep.jepsen.recipe.FencedWriteOutcome;
import io.lockstep.jepsen.recipe.QueueUser;
import io.lockstep.jepsen.recipe.RecipeUserContext;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A worker's handler, which finishes or fails each item according to its {@link JobFailureMode}. Finishing an item also
 * writes a key, in the same transaction. Thread safe.
 */
final class QueueJobHandler implements QueueWorker.Handler {
    static final String QUEUE = "jobs";
    static final int ATTEMPTS = 3;

    private static final int THREADS = 2;
    private static final int WORK_MILLIS = 100;

    private final RecipeUserContext context;
    private final AtomicInteger runs = new AtomicInteger();
    private final List<HandlerAttempt> attempts =
            new CopyOnWriteArrayList<>(); // written by the worker's threads, read by the owner

    QueueJobHandler(RecipeUserContext context) {
        this.context = context;
    }

    /** @param delay the pause after a failed attempt */
    QueueWorker worker(Duration delay) {
        WorkerOptions options =
                WorkerOptions.DEFAULT.threads(THREADS).attempts(ATTEMPTS).delays(delay, delay);
        return context.keys().queue(QUEUE).worker(options, this);
    }

    List<HandlerAttempt> attempts() {
        return attempts;
    }

    @Override
    public void handle(WorkQueue.Item item) throws InterruptedException {
        String name = context.name() + "-" + runs.getAndIncrement();
        FencedWriteOutcome finished = FencedWriteOutcome.REFUSED;
        try {
            Thread.sleep(ThreadLocalRandom.current().nextInt(WORK_MILLIS));
            if (JobFailureMode.of(item.value()).failsAt(item.attempt())) {
                throw new IllegalStateException("this attempt fails on purpose");
            }
            finished = FencedWriteOutcome.UNKNOWN;
            boolean done = item.done(Txn.of(Op.put(QueueUser.FINISHED + item.value(), name)));
            finished = done ? FencedWriteOutcome.DONE : FencedWriteOutcome.REFUSED;
        } catch (DefiniteFailure e) {
            finished = FencedWriteOutcome.REFUSED;
            throw e;
        } finally {
            attempts.add(new HandlerAttempt(item.value(), item.attempt(), name, finished));
        }
    }
}
