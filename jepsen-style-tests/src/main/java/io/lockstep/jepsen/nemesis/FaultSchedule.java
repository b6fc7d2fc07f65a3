package io.lockstep.jepsen.nemesis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A schedule of faults, derived only from a seed. It controls neither which node leads at each step nor how threads
 * interleave, so the same schedule gives similar runs, not identical ones.
 */
public record FaultSchedule(List<Step> steps) {
    private static final int QUIET_BEFORE_MILLIS = 1_500;
    private static final int MIN_LASTING_MILLIS = 3_000;
    private static final int MAX_LASTING_MILLIS = 5_000;
    private static final int MIN_QUIET_MILLIS = 1_500;
    private static final int MAX_QUIET_MILLIS = 3_500;

    public FaultSchedule {
        steps = List.copyOf(steps);
    }

    /**
     * One planned fault.
     *
     * @param atMillis the time since the start of the run; the fault comes later if the cluster is slow to recover
     * @param pick a random number for the fault's choices, such as which node to hit
     * @param inner the faults that begin and end while this one lasts, one after the other
     */
    public record Step(FaultKind kind, long atMillis, long lastingMillis, int pick, List<Step> inner) {
        public Step {
            inner = List.copyOf(inner);
        }
    }

    /** Plans faults in the {@link FaultOrder}. The last one ends within {@code time}. */
    public static FaultSchedule of(long seed, List<FaultKind> kinds, Duration time) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Step> steps = new ArrayList<>();
        FaultOrder order = new FaultOrder(kinds, random);
        long at = QUIET_BEFORE_MILLIS;
        while (!kinds.isEmpty()) {
            FaultOrder.Turn turn = order.next();
            FaultKind kind = turn.kind();
            long lasting = random.nextInt(MIN_LASTING_MILLIS, MAX_LASTING_MILLIS) + kind.extraMillis();
            if (at + lasting + MIN_QUIET_MILLIS > time.toMillis()) {
                break;
            }
            List<Step> inner = new ArrayList<>();
            for (FaultKind each : turn.inner()) {
                inner.add(new Step(each, at, lasting, random.nextInt(Integer.MAX_VALUE), List.of()));
            }
            steps.add(new Step(kind, at, lasting, random.nextInt(Integer.MAX_VALUE), inner));
            at += lasting + kind.repairMillis() + random.nextInt(MIN_QUIET_MILLIS, MAX_QUIET_MILLIS);
        }
        return new FaultSchedule(steps);
    }
}
