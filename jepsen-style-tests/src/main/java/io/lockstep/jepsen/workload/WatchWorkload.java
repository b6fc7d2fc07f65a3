package io.lockstep.jepsen.workload;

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

    private final UniqueValueGenerator values = new UniqueValueGenerator();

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
            return new Action.Write(key, values.next());
        }
        if (percent < 70) {
            String other = PREFIX + (number + 1 + random.nextInt(KEYS - 1)) % KEYS;
            String value = values.next();
            return new Action.Transact(Map.of(), Map.of(key, value, other, value));
        }
        return percent < 88 ? new Action.Delete(key) : new Action.Read(key, Consistency.LINEARIZABLE);
    }

    @Override
    public List<Action> finalReads() {
        return Workload.readsOf(PREFIX, KEYS);
    }
}
