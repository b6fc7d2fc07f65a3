package io.lockstep.jepsen.recipe.managed;

import io.lockstep.client.Compare;
import io.lockstep.client.LeaderLatch;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.harness.network.Uplink;
import io.lockstep.harness.process.Pause;
import io.lockstep.jepsen.recipe.Fenced;
import io.lockstep.jepsen.recipe.Hold;
import io.lockstep.jepsen.recipe.Workplace;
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

    private static final Duration MIN_CUT = Workplace.TTL.plusMillis(1_500);

    private final Workplace place;
    private final Uplink uplink;
    private final LeaderLatch latch;
    private final List<Hold> terms = new CopyOnWriteArrayList<>(); // written by this thread, read by the owner

    private volatile boolean ledAgain; // written by this thread, read by the owner

    LatchUser(Workplace place, Uplink uplink) {
        this.place = place;
        this.uplink = uplink;
        this.latch = place.keys().latch(NAME);
    }

    String name() {
        return place.name();
    }

    List<Hold> terms() {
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
                Pause.millis(POLL_MILLIS);
                Compare leads = latch.leads();
                if (stillLeads(leads)) {
                    boolean isHealed = !place.keepGoing().getAsBoolean();
                    Hold term = lead(leads, isHealed ? 0 : place.random().nextInt(MAX_TERM_MILLIS));
                    terms.add(term);
                    ledAgain = isHealed && term.marks().get(0).outcome() == Fenced.DONE;
                }
            }
        }
    }

    /**
     * Returns whether the same term continues. The latch may lose a term and win the next between two polls, but each
     * term has its own fencing condition.
     */
    private boolean stillLeads(Compare leads) {
        return latch.isLeader()
                && Txn.when(latch.leads()).toRequest().equals(Txn.when(leads).toRequest());
    }

    /**
     * Runs one term as the leader. It never blocks on a write, so it notices every moment at which the latch claims to
     * lead.
     */
    private Hold lead(Compare leads, int millis) {
        long acquiredNanos = System.nanoTime();
        long heldNanos = acquiredNanos - 1;
        String holder = place.name() + "-" + terms.size();
        List<CompletableFuture<Hold.Mark>> marks = new ArrayList<>(List.of(mark(leads, holder + ".0")));
        boolean getsCutOff = terms.size() % EVERY_SO_MANY_TERMS_IS_CUT_OFF == 0;
        for (long nowNanos = acquiredNanos; stillLeads(leads); nowNanos = System.nanoTime()) {
            heldNanos = nowNanos;
            boolean isAnswered = marks.get(marks.size() - 1).isDone();
            boolean isOver =
                    nowNanos - acquiredNanos > Duration.ofMillis(millis).toNanos();
            if (isOver && getsCutOff && place.keepGoing().getAsBoolean()) {
                uplink.cutFor(MIN_CUT.plusMillis(place.random().nextInt(MAX_EXTRA_CUT_MILLIS)));
                getsCutOff = false;
            } else if (isOver && isAnswered && !uplink.isCut()) {
                latch.stop();
                latch.start();
            } else if (isAnswered && place.oneIn(ONE_IN_SO_MANY_POLLS_WRITES)) {
                marks.add(mark(leads, holder + "." + marks.size()));
            }
            Pause.millis(POLL_MILLIS);
        }
        marks.add(mark(leads, holder + ".late"));
        List<Hold.Mark> answered = marks.stream().map(CompletableFuture::join).toList();
        return new Hold(place.prefix() + NAME, holder, 1, 1, Hold.UNKNOWN_REVISION, acquiredNanos, heldNanos, answered);
    }

    private CompletableFuture<Hold.Mark> mark(Compare leads, String value) {
        return place.keys()
                .async()
                .commit(Txn.when(leads).then(Op.put(Hold.marksOf(NAME), value)))
                .handle((result, failure) -> new Hold.Mark(
                        value,
                        result == null ? Fenced.UNKNOWN : result.succeeded() ? Fenced.DONE : Fenced.REFUSED,
                        System.nanoTime()));
    }
}
