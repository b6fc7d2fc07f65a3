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
final class LockAndSemaphoreUser implements Runnable {
    private static final String LOCK = "rw";
    private static final String PERMITS = "permits";
    private static final int PERMIT_COUNT = 2;
    private static final int MAX_MARKS = 4;
    private static final int MARK_PAUSE_MILLIS = 20;
    private static final int ONE_IN_SO_MANY_LOSES_ITS_LEASE = 12;

    private final RecipeUserContext context;
    private final int readers;
    private final List<LockOrPermitHold> holds = new ArrayList<>(); // written by this thread, read after it has ended

    /** @param readers the largest number of readers that can hold the lock at once */
    LockAndSemaphoreUser(RecipeUserContext context, int readers) {
        this.context = context;
        this.readers = readers;
    }

    List<LockOrPermitHold> holds() {
        return holds;
    }

    @Override
    public void run() {
        context.repeat(() -> {
            Lease lease = context.openLease();
            try {
                hold(lease);
            } finally {
                lease.close();
            }
        });
    }

    private void hold(Lease lease) {
        switch (context.random().nextInt(5)) {
            case 0 ->
                use(lease, context.keys().writeLock(LOCK, lease, RecipeUserContext.TIMEOUT), LOCK, readers, readers);
            case 1, 2 -> use(lease, context.keys().readLock(LOCK, lease, RecipeUserContext.TIMEOUT), LOCK, 1, readers);
            default ->
                use(
                        lease,
                        context.keys().permit(PERMITS, PERMIT_COUNT, lease, RecipeUserContext.TIMEOUT),
                        PERMITS,
                        1,
                        PERMIT_COUNT);
        }
    }

    private void use(Lease lease, Lock lock, String what, int share, int capacity) {
        long acquiredNanos = System.nanoTime();
        long heldNanos = acquiredNanos;
        String holder = context.name() + "-" + holds.size();
        List<LockOrPermitHold.FencedWrite> marks = new ArrayList<>();
        boolean loses = context.oneIn(ONE_IN_SO_MANY_LOSES_ITS_LEASE);
        for (int left = 1 + context.random().nextInt(MAX_MARKS); left > 0; left--) {
            context.pauseUpTo(MARK_PAUSE_MILLIS);
            String value = holder + "." + marks.size();
            FencedWriteOutcome outcome = writeFenced(lock, LockOrPermitHold.fencedKeyOf(what), value);
            marks.add(new LockOrPermitHold.FencedWrite(value, outcome, System.nanoTime()));
            long nowNanos = System.nanoTime();
            heldNanos = lock.isHeld() ? nowNanos : heldNanos;
        }
        if (loses) {
            context.revokeSecretly(lease);
            context.pauseUpTo(MARK_PAUSE_MILLIS);
            String value = holder + "." + marks.size();
            marks.add(new LockOrPermitHold.FencedWrite(
                    value, writeFenced(lock, LockOrPermitHold.fencedKeyOf(what), value), System.nanoTime()));
        }
        holds.add(new LockOrPermitHold(
                context.prefix() + what, holder, share, capacity, lock.revision(), acquiredNanos, heldNanos, marks));
        if (context.random().nextBoolean()) {
            lock.close();
        }
    }

    private FencedWriteOutcome writeFenced(Lock lock, String key, String value) {
        try {
            boolean done = context.keys()
                    .commit(Txn.when(lock.held()).then(Op.put(key, value)))
                    .succeeded();
            return done ? FencedWriteOutcome.DONE : FencedWriteOutcome.REFUSED;
        } catch (ClientException noResponse) {
            return FencedWriteOutcome.UNKNOWN;
        }
    }
}
