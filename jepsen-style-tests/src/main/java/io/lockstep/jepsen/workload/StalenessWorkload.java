package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Constant writes, and every kind of read that reports its staleness. More frequent writes reveal smaller errors in the
 * reported bounds. The checks use only revisions, so a few keys are enough.
 *
 * <p>The clients of a node cycle through the kinds of call. They complete few calls while their node is partitioned, so
 * a random choice would often leave a kind untried there.
 */
public final class StalenessWorkload implements Workload {
    static final String NAME = "staleness";
    private static final int KEYS = 24;
    private static final int REVISIONS_BACK = 20;
    private static final String PREFIX = "b/";

    private enum Kind {
        WRITE,
        STALE,
        BOUNDED,
        BOUNDED_HERE,
        REVISION,
        LINEARIZABLE
    }

    private static final List<Kind> TURNS = List.of(
            Kind.WRITE,
            Kind.STALE,
            Kind.BOUNDED,
            Kind.WRITE,
            Kind.LINEARIZABLE,
            Kind.STALE,
            Kind.BOUNDED_HERE,
            Kind.WRITE,
            Kind.REVISION);

    /** Guards the fields below, which all client threads share. */
    private final Object lock = new Object();

    private final Map<Integer, Integer> nodeOfThread = new HashMap<>();
    private final Map<Integer, Integer> callsOfNode = new HashMap<>();
    private int values;
    private long newestRevision = 1;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Action next(int thread, SplittableRandom random) {
        int percent = random.nextInt(100);
        String key = PREFIX + random.nextInt(KEYS);
        return switch (nextKind(thread)) {
            case WRITE -> write(key);
            case STALE ->
                percent < 80 ? new Action.Read(key, Consistency.STALE) : new Action.Scan(PREFIX, Consistency.STALE);
            case BOUNDED -> new Action.Read(key, Consistency.BOUNDED);
            case BOUNDED_HERE -> new Action.Read(key, Consistency.BOUNDED_HERE);
            case REVISION -> new Action.ReadSince(key, revision(random));
            case LINEARIZABLE ->
                percent < 60
                        ? new Action.Read(key, Consistency.LINEARIZABLE)
                        : new Action.ReadAt(key, revision(random));
        };
    }

    private Kind nextKind(int thread) {
        synchronized (lock) {
            return TURNS.get(callsOfNode.merge(nodeOfThread.getOrDefault(thread, 0), 1, Integer::sum) % TURNS.size());
        }
    }

    private Action write(String key) {
        synchronized (lock) {
            return new Action.Write(key, "v." + values++);
        }
    }

    private long revision(SplittableRandom random) {
        synchronized (lock) {
            return Math.max(1, newestRevision - random.nextInt(REVISIONS_BACK));
        }
    }

    @Override
    public void ended(int thread, Operation operation) {
        synchronized (lock) {
            nodeOfThread.put(thread, operation.node());
            if (operation.outcome() == Outcome.OK) {
                newestRevision = Math.max(newestRevision, operation.known().revision());
            }
        }
    }

    @Override
    public List<Action> finalReads() {
        return Workload.readsOf(PREFIX, KEYS);
    }
}
