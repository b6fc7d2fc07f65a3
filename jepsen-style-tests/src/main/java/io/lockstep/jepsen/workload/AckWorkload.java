package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.check.AckChecker;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CheckerInput;
import io.lockstep.jepsen.history.Ack;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Writes with {@code ack=all}, {@code quorum} or {@code accepted}, each to a new key. Stale reads on every member look
 * for the latest key that all members have acknowledged.
 */
public final class AckWorkload implements Workload {
    static final String NAME = "ack";
    private static final int KEYS_PER_SET = 400;
    private static final int ACCEPTING_THREADS = 3;

    private int keys; // shared by the client threads, guarded by this
    private String everywhere = key(Ack.ALL, 0); // shared by the client threads, guarded by this

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public synchronized Action next(int thread, SplittableRandom random) {
        int percent = random.nextInt(100);
        if (percent < (onlyAccepts(thread) ? 10 : 40)) {
            return new Action.Read(everywhere, Consistency.STALE);
        }
        Ack ack = onlyAccepts(thread) ? Ack.ACCEPTED : percent < 80 ? Ack.ALL : Ack.QUORUM;
        int number = keys++;
        return new Action.Write(key(ack, number), "v." + number, ack);
    }

    /**
     * Returns whether a thread sends only {@code accepted} writes; each node has one such thread. Such threads are
     * needed because accepted writes are lost only in the second after the leader is partitioned, when all other
     * threads are blocked. A run that loses no accepted write proves nothing.
     */
    private static boolean onlyAccepts(int thread) {
        return thread < ACCEPTING_THREADS;
    }

    private static String key(Ack ack, int number) {
        return prefix(ack, number / KEYS_PER_SET) + number;
    }

    private static String prefix(Ack ack, int set) {
        return switch (ack) {
                    case ACCEPTED -> "accepted/";
                    case QUORUM -> "quorum/";
                    case ALL -> "all/";
                }
                + set
                + "/";
    }

    @Override
    public synchronized void ended(int thread, Operation operation) {
        if (operation.outcome() == Outcome.OK
                && operation.action() instanceof Action.Write write
                && write.ack() == Ack.ALL
                && operation.known().acknowledged().missing().isEmpty()) {
            everywhere = write.key();
        }
    }

    @Override
    public synchronized List<Action> finalReads() {
        List<Action> reads = new ArrayList<>();
        for (int set = 0; set <= keys / KEYS_PER_SET; set++) {
            for (Ack ack : Ack.values()) {
                reads.add(new Action.Scan(prefix(ack, set), Consistency.LINEARIZABLE));
            }
        }
        return reads;
    }

    @Override
    public List<CheckResult> check(CheckerInput input) {
        return List.of(AckChecker.check(input));
    }
}
