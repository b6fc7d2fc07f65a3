package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Light background traffic for the workloads whose real work is done by participants: holders of leases or locks, and
 * users of recipes. The participants have their own checkers.
 */
public final class BackgroundWorkload implements Workload {
    public static final String LEASE = "lease";
    public static final String LOCK = "lock";
    public static final String RECIPES = "recipes";
    public static final String MANAGED = "managed";
    public static final String ONCE = "once";
    public static final String TIMELINES = "timelines";
    /** The prefix of the keys that only participants change. */
    public static final String OTHERS_PREFIX = "l/";
    /** The key that the participants of {@link #TIMELINES} swap. They write only positive numbers. */
    public static final String CHAIN_KEY = OTHERS_PREFIX + "chain";
    /** The value that a drill writes to that key at the detached site. */
    public static final String OF_DRILL = "-1";

    /** The prefix of the keys in which the Java client records that an update or a transaction has happened. */
    private static final String IDEMPOTENCY_KEY_PREFIX =
            Character.toString(Character.MAX_CODE_POINT) + "lockstep-once/";

    private static final String KEY = "k";
    private static final int SHARE_OF_WRITES = 30;

    private final String name;
    private int values; // shared by the client threads, guarded by this

    BackgroundWorkload(String name) {
        this.name = name;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public synchronized Action next(int thread, SplittableRandom random) {
        return random.nextInt(100) < SHARE_OF_WRITES
                ? new Action.Write(KEY, "v." + values++)
                : new Action.Read(KEY, Consistency.LINEARIZABLE);
    }

    @Override
    public List<Action> finalReads() {
        return List.of(new Action.Read(KEY, Consistency.LINEARIZABLE));
    }

    @Override
    public boolean needsEventLogRecorder() {
        return name.equals(RECIPES) || name.equals(MANAGED);
    }

    @Override
    public boolean isParticipantKey(String key) {
        return key.startsWith(OTHERS_PREFIX) || (name.equals(MANAGED) && key.startsWith(IDEMPOTENCY_KEY_PREFIX));
    }
}
