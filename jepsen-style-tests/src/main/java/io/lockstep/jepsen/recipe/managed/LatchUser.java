package io.lockstep.jepsen.recipe.managed;

import io.lockstep.client.Compare;
import io.lockstep.client.LeaderLatch;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.harness.network.FlakyClientProxy;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.recipe.FencedWriteOutcome;
import io.lockstep.jepsen.recipe.LockOrPermitHold;
import io.lockstep.jepsen.recipe.RecipeUserContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Runs a leader latch on its own thread, and makes fenced writes while it leads. After a while it resigns, or its
 * client is partitioned for longer than the lease's TTL. After the faults, it continues until it has led once more.
 */
final class LatchUser implements Runnable {
    private static final String NAME = "latch";
    private static final int POLL_MILLIS = 5;
    private static final int ONE_IN_SO_MANY_POLLS_WRITES = 10;
    private static final int MAX_TERM_MILLIS = 2_000;
    private static final int EVERY_SO_MANY_TERMS_IS_CUT_OFF = 3;
    /** The random extra length of a partition, so that some partitions outlast a call's timeout and some do not. */
    private static final int MAX_EXTRA_CUT_MILLIS = 2_000;

    private static final Duration MIN_CUT = RecipeUserContext.TTL.plusMillis(1_500);

    private final RecipeUserContext context;
    private final FlakyClientProxy proxy;
    private final LeaderLatch latch;
    private final List<LockOrPermitHold> terms =
            new CopyOnWriteArrayList<>(); // written by this thread, read by the owner

    private volatile boolean ledAgain; // written by this thread, read by the owner

    LatchUser(RecipeUserContext context, FlakyClientProxy proxy) {
        this.context = context;
        this.proxy = proxy;
        this.latch = context.keys().latch(NAME);
    }

    String name() {
        return context.name();
    }

    List<LockOrPermitHold> terms() {
        return terms;
    }

    /** Returns whether this user has led, and written as the leader, since the faults ended. */
    boolean ledAgain() {
        return ledAgain;
    }

    @Override
    public void run() {
        try (LeaderLatch running = latch.start()) {
            while (!ledAgain && running.isRunning()) {
                Wait.millis(POLL_MILLIS);
                latch.term().ifPresent(current -> {
                    boolean isHealed = !context.keepGoing().getAsBoolean();
                    LockOrPermitHold term =
                            lead(current, isHealed ? 0 : context.random().nextInt(MAX_TERM_MILLIS));
                    terms.add(term);
                    ledAgain = isHealed && term.marks().get(0).outcome() == FencedWriteOutcome.DONE;
                });
            }
        }
    }

    /** Asks the latch itself, so that the checker sees every moment at which it offers this term to a task. */
    private boolean stillLeads(LeaderLatch.Term term) {
        return latch.term()
                .filter(current -> current.revision() == term.revision())
                .isPresent();
    }

    /**
     * Runs one term as the leader. It never blocks on a write, so it notices every moment at which the latch claims to
     * lead.
     */
    private LockOrPermitHold lead(LeaderLatch.Term term, int millis) {
        Compare leads = term.leads();
        long acquiredNanos = System.nanoTime();
        long heldNanos = acquiredNanos - 1;
        String holder = context.name() + "-" + terms.size();
        List<CompletableFuture<LockOrPermitHold.FencedWrite>> marks =
                new ArrayList<>(List.of(writeFenced(leads, holder + ".0")));
        boolean getsCutOff = terms.size() % EVERY_SO_MANY_TERMS_IS_CUT_OFF == 0;
        for (long nowNanos = acquiredNanos; stillLeads(term); nowNanos = System.nanoTime()) {
            heldNanos = nowNanos;
            boolean isAnswered = marks.get(marks.size() - 1).isDone();
            boolean isOver =
                    nowNanos - acquiredNanos > Duration.ofMillis(millis).toNanos();
            if (isOver && getsCutOff && context.keepGoing().getAsBoolean()) {
                proxy.cutFor(MIN_CUT.plusMillis(context.random().nextInt(MAX_EXTRA_CUT_MILLIS)));
                getsCutOff = false;
            } else if (isOver && isAnswered && !proxy.isCut()) {
                latch.stop();
                latch.start();
            } else if (isAnswered && context.oneIn(ONE_IN_SO_MANY_POLLS_WRITES)) {
                marks.add(writeFenced(leads, holder + "." + marks.size()));
            }
            Wait.millis(POLL_MILLIS);
        }
        marks.add(writeFenced(leads, holder + ".late"));
        List<LockOrPermitHold.FencedWrite> answered =
                marks.stream().map(CompletableFuture::join).toList();
        return new LockOrPermitHold(
                context.prefix() + NAME,
                holder,
                1,
                1,
                LockOrPermitHold.UNKNOWN_REVISION,
                acquiredNanos,
                heldNanos,
                answered);
    }

    private CompletableFuture<LockOrPermitHold.FencedWrite> writeFenced(Compare leads, String value) {
        return context.keys()
                .async()
                .commit(Txn.when(leads).then(Op.put(LockOrPermitHold.fencedKeyOf(NAME), value)))
                .handle((result, failure) -> new LockOrPermitHold.FencedWrite(
                        value,
                        result == null
                                ? FencedWriteOutcome.UNKNOWN
                                : result.succeeded() ? FencedWriteOutcome.DONE : FencedWriteOutcome.REFUSED,
                        System.nanoTime()));
    }
}
