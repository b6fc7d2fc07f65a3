package io.lockstep.jepsen.recipe.managed;

import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.LockLost;
import io.lockstep.client.Mutex;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.recipe.CounterCall;
import io.lockstep.jepsen.recipe.FencedWriteOutcome;
import io.lockstep.jepsen.recipe.LockOrPermitHold;
import io.lockstep.jepsen.recipe.RecipeUserContext;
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

    private final RecipeUserContext context;
    private final Mutex mutex;
    private final List<LockOrPermitHold> holds =
            new CopyOnWriteArrayList<>(); // both lists: written by this thread, read by the owner
    private final List<CounterCall> increments = new CopyOnWriteArrayList<>();

    /** @param mutex may be shared with other users */
    MutexUser(RecipeUserContext context, Mutex mutex) {
        this.context = context;
        this.mutex = mutex;
    }

    List<LockOrPermitHold> holds() {
        return holds;
    }

    List<CounterCall> increments() {
        return increments;
    }

    @Override
    public void run() {
        context.repeat(() -> {
            if (tryLock()) {
                try {
                    use(mutex.held());
                } finally {
                    unlock();
                }
            }
            context.pauseUpTo(PAUSE_MILLIS);
        });
    }

    private boolean tryLock() {
        try {
            return mutex.tryLock(RecipeUserContext.TIMEOUT);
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
        long heldNanos = acquiredNanos - 1; // the lease may have ended before the response arrived
        long revision = mutex.revision();
        String holder = context.name() + "-" + holds.size();
        List<LockOrPermitHold.FencedWrite> marks = new ArrayList<>();
        for (int left = 1 + context.random().nextInt(MAX_INCREMENTS); left > 0; left--) {
            String value = holder + "." + marks.size();
            FencedWriteOutcome outcome = increment(held, value);
            long nowNanos = System.nanoTime();
            marks.add(new LockOrPermitHold.FencedWrite(value, outcome, nowNanos));
            heldNanos = mutex.isHeld() ? nowNanos : heldNanos;
            if (outcome != FencedWriteOutcome.DONE) {
                break; // Stop after this write: it may still be in flight, and could overwrite the next increment.
            }
        }
        holds.add(
                new LockOrPermitHold(context.prefix() + NAME, holder, 1, 1, revision, acquiredNanos, heldNanos, marks));
    }

    private FencedWriteOutcome increment(Compare held, String mark) {
        long sentNanos = System.nanoTime();
        try {
            long next = number() + 1;
            context.pauseUpTo(PAUSE_MILLIS);
            Txn write = Txn.when(held)
                    .then(Op.put(NUMBER, Long.toString(next)), Op.put(LockOrPermitHold.fencedKeyOf(NAME), mark));
            boolean done = context.keys().commit(write).succeeded();
            increments.add(new CounterCall(
                    1, sentNanos, System.nanoTime(), done ? Outcome.OK : Outcome.FAIL, done ? next : 0));
            return done ? FencedWriteOutcome.DONE : FencedWriteOutcome.REFUSED;
        } catch (ClientException e) {
            increments.add(new CounterCall(1, sentNanos, System.nanoTime(), RecipeUserContext.outcomeOf(e), 0));
            return FencedWriteOutcome.UNKNOWN;
        }
    }

    /** Records a read of the number. After the last increment, a read must show the sum of all. */
    void read() {
        increments.add(CounterCall.of(0, this::number));
    }

    private long number() {
        return context.keys().get(NUMBER).map(Long::parseLong).orElse(0L);
    }
}
