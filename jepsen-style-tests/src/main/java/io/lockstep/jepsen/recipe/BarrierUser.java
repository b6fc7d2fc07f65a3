package io.lockstep.jepsen.recipe;

import io.lockstep.client.Barrier;
import io.lockstep.client.ClientException;
import io.lockstep.client.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** One party of a barrier, with its own thread. It enters and leaves repeatedly, and sometimes dies inside. */
final class BarrierUser implements Runnable {
    private static final String NAME = "barrier";
    /** The name of the barrier at which all parties meet once more after the faults. */
    private static final String LAST_NAME = "last-barrier";

    private static final Duration LAST_TIMEOUT = Duration.ofSeconds(20);
    private static final int INSIDE_MILLIS = 20;
    private static final int ONE_IN_SO_MANY_DIES = 12;

    private final RecipeUserContext context;
    private final int party;
    private final int parties;
    private final List<BarrierVisit> visits = new ArrayList<>(); // written by this thread, read after it has ended

    BarrierUser(RecipeUserContext context, int party, int parties) {
        this.context = context;
        this.party = party;
        this.parties = parties;
    }

    List<BarrierVisit> visits() {
        return visits;
    }

    @Override
    public void run() {
        context.repeat(() -> visit(NAME, RecipeUserContext.TIMEOUT, context.oneIn(ONE_IN_SO_MANY_DIES)));
        try {
            visit(LAST_NAME, LAST_TIMEOUT, false);
        } catch (ClientException noLease) {
            // The members still can't be reached.
        }
    }

    private void visit(String name, Duration timeout, boolean dies) {
        Lease lease = context.openLease();
        Barrier barrier = context.keys().barrier(name, parties);
        long enterNanos = System.nanoTime();
        long enteredNanos = BarrierVisit.NEVER;
        long aliveNanos = enterNanos;
        long leaveNanos = BarrierVisit.NEVER;
        long leftNanos = BarrierVisit.NEVER;
        try {
            barrier.enter(lease, timeout);
            enteredNanos = System.nanoTime();
            context.pauseUpTo(INSIDE_MILLIS);
            long nowNanos = System.nanoTime();
            aliveNanos = lease.isAlive() ? nowNanos : aliveNanos;
            if (!dies) {
                leaveNanos = System.nanoTime();
                barrier.leave(timeout);
                leftNanos = System.nanoTime();
            }
        } catch (ClientException others) {
            // The other parties did not arrive, or did not leave, in time.
        }
        long goneNanos = context.end(lease);
        visits.add(new BarrierVisit(party, enterNanos, enteredNanos, aliveNanos, leaveNanos, leftNanos, goneNanos));
    }
}
