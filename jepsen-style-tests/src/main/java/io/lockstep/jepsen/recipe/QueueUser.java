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

    private final RecipeUserContext context;
    private final WorkQueue queue;
    private final List<EnqueueAttempt> added =
            new ArrayList<>(); // both lists are read only after this thread has ended
    private final List<DequeueAttempt> taken = new ArrayList<>();

    QueueUser(RecipeUserContext context) {
        this.context = context;
        this.queue = context.keys().queue(NAME);
    }

    List<EnqueueAttempt> added() {
        return added;
    }

    List<DequeueAttempt> taken() {
        return taken;
    }

    @Override
    public void run() {
        context.repeat(() -> {
            int items = 1 + context.random().nextInt(MAX_ITEMS);
            for (int i = 0; i < items; i++) {
                add();
            }
            for (int i = 0; i < items; i++) {
                take(context.openLease(), context.oneIn(ONE_IN_SO_MANY_DIES));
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
                take(context.openLease(), false);
            } catch (ClientException tryAgain) {
                context.pauseUpTo(WORK_MILLIS);
            }
        }
        return false;
    }

    private void add() {
        String value = context.name() + "-" + added.size();
        long sentNanos = System.nanoTime();
        Outcome outcome = Outcome.OK;
        try {
            queue.add(value);
        } catch (ClientException e) {
            outcome = RecipeUserContext.outcomeOf(e);
        }
        added.add(new EnqueueAttempt(value, sentNanos, System.nanoTime(), outcome));
    }

    private void take(Lease lease, boolean dies) {
        String taker = context.name() + "-" + taken.size();
        long sentNanos = System.nanoTime();
        Optional<WorkQueue.Item> item;
        try {
            item = queue.take(lease, Duration.ofSeconds(1));
        } catch (ClientException e) {
            long answeredNanos = System.nanoTime();
            taken.add(new DequeueAttempt(
                    "",
                    taker,
                    sentNanos,
                    answeredNanos,
                    answeredNanos,
                    context.end(lease),
                    false,
                    FencedWriteOutcome.REFUSED));
            return;
        }
        long answeredNanos = System.nanoTime();
        if (item.isEmpty()) {
            lease.close();
            return;
        }
        context.pauseUpTo(WORK_MILLIS);
        long nowNanos = System.nanoTime();
        long heldNanos = lease.isAlive() ? nowNanos : answeredNanos;
        boolean lost = context.oneIn(ONE_IN_SO_MANY_LOSES_ITS_LEASE) && context.revokeSecretly(lease);
        if (lost) {
            context.pauseUpTo(LOST_MILLIS);
        }
        FencedWriteOutcome finished = dies ? FencedWriteOutcome.REFUSED : finish(item.get(), taker);
        long goneNanos = finished == FencedWriteOutcome.DONE ? System.nanoTime() : context.end(lease);
        lease.close();
        taken.add(new DequeueAttempt(
                item.get().value(), taker, sentNanos, answeredNanos, heldNanos, goneNanos, lost, finished));
    }

    private static FencedWriteOutcome finish(WorkQueue.Item item, String taker) {
        try {
            return item.done(Txn.of(Op.put(FINISHED + item.value(), taker)))
                    ? FencedWriteOutcome.DONE
                    : FencedWriteOutcome.REFUSED;
        } catch (UnknownOutcome e) {
            return FencedWriteOutcome.UNKNOWN;
        } catch (ClientException e) {
            return FencedWriteOutcome.REFUSED;
        }
    }
}
