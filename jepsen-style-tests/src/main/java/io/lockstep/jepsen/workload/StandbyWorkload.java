package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Transactions over several keys and every kind of read, on two sites of which one follows the other. All responses are
 * judged as if there were one store: the revisions of both sites are the same.
 */
public final class StandbyWorkload implements Workload {
    public static final String NAME = "sites";
    public static final String PREFIX = "s/";
    public static final String SOME_KEY = PREFIX + "3";
    private static final int KEYS = 24;
    private static final int MOST_AT_ONCE = 4;
    private static final int REVISIONS_BACK = 20;
    private static final int WRITES_PERCENT = 45;
    /**
     * The share of writes among the operations of a thread whose site rejects writes. The thread keeps trying to write,
     * so that it notices when its site leads.
     */
    private static final int TRIES_PERCENT = 8;

    private static final List<Consistency> READS = List.of(
            Consistency.LINEARIZABLE,
            Consistency.LINEARIZABLE,
            Consistency.STALE,
            Consistency.BOUNDED,
            Consistency.BOUNDED_HERE);

    // The client threads share the fields below, which this object's lock guards.
    private final boolean[] refused;
    private int values;
    private long newestRevision = 1;

    StandbyWorkload(int threads) {
        this.refused = new boolean[threads];
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public synchronized Action next(int thread, SplittableRandom random) {
        int writes = refused[thread] ? TRIES_PERCENT : WRITES_PERCENT;
        return random.nextInt(100) < writes ? change(random) : read(random);
    }

    private static String key(SplittableRandom random) {
        return PREFIX + random.nextInt(KEYS);
    }

    private Action change(SplittableRandom random) {
        int percent = random.nextInt(100);
        if (percent < 10) {
            return new Action.Delete(key(random));
        }
        String value = "v." + values++;
        if (percent < 40) {
            return new Action.Write(key(random), value);
        }
        TreeMap<String, String> puts = new TreeMap<>();
        for (int count = random.nextInt(2, MOST_AT_ONCE + 1); count > 0; count--) {
            puts.put(key(random), value);
        }
        return new Action.Transact(new TreeMap<String, Optional<String>>(), puts);
    }

    private Action read(SplittableRandom random) {
        int percent = random.nextInt(100);
        if (percent < 45) {
            return new Action.Scan(PREFIX, percent < 15 ? Consistency.LINEARIZABLE : Consistency.STALE);
        }
        if (percent < 90) {
            return new Action.Read(key(random), READS.get(random.nextInt(READS.size())));
        }
        long revision = Math.max(1, newestRevision - random.nextInt(REVISIONS_BACK));
        return percent < 95 ? new Action.ReadSince(key(random), revision) : new Action.ReadAt(key(random), revision);
    }

    @Override
    public synchronized void ended(int thread, Operation operation) {
        if (operation.action().mutates()) {
            refused[thread] = operation.outcome() == Outcome.FAIL;
        }
        if (operation.outcome() == Outcome.OK) {
            newestRevision = Math.max(newestRevision, operation.known().revision());
        }
    }

    @Override
    public List<Action> finalReads() {
        return List.of(new Action.Scan(PREFIX, Consistency.LINEARIZABLE));
    }

    @Override
    public boolean isParticipantKey(String key) {
        return key.startsWith(BackgroundWorkload.OTHERS_PREFIX);
    }
}
