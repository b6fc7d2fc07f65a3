package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Changes for watches to receive: puts, deletes, and transactions that put two keys at one revision. */
public final class WatchWorkload implements Workload {
    public static final String NAME = "watch";
    public static final String PREFIX = "w/";
    public static final String SOME_KEY = PREFIX + 3;
    private static final int KEYS = 16;
    private static final int LONG_EVERY = 8;
    private static final String FILLING = CheckResult.FILLER.repeat(4_000);

    private int values; // shared by the client threads, guarded by this

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Action next(int thread, SplittableRandom random) {
        int percent = random.nextInt(100);
        int number = random.nextInt(KEYS);
        String key = PREFIX + number;
        if (percent < 50) {
            return new Action.Write(key, nextValue());
        }
        if (percent < 70) {
            String other = PREFIX + (number + 1 + random.nextInt(KEYS - 1)) % KEYS;
            String value = nextValue();
            return new Action.Transact(Map.of(), Map.of(key, value, other, value));
        }
        return percent < 88 ? new Action.Delete(key) : new Action.Read(key, Consistency.LINEARIZABLE);
    }

    /**
     * Returns a new value. Some values are long, so that the events for a slow watcher overflow the server's buffer.
     */
    private synchronized String nextValue() {
        String value = "v." + values++;
        return values % LONG_EVERY == 0 ? value + FILLING : value;
    }

    @Override
    public List<Action> finalReads() {
        return Workload.readsOf(PREFIX, KEYS);
    }
}
