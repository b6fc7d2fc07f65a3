package io.lockstep.jepsen.run;

import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.jepsen.participant.CheckerTolerances.FaultInterval;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Finds the times in which a cluster may not have worked, so that its leases did not age: each fault with its recovery,
 * and each long gap between acknowledged writes. A busy machine causes such gaps without any fault.
 */
final class OutageIntervals {
    private static final long LONG_GAP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private OutageIntervals() {}

    /** Returns intervals that do not overlap, in order. */
    static List<FaultInterval> of(List<FaultRecord> faults, List<Operation> history) {
        LongStream start = history.stream().mapToLong(Operation::invokedNanos).min().stream();
        LongStream writes = history.stream().filter(Operation::changedStore).mapToLong(Operation::returnedNanos);
        return of(faults, LongStream.concat(start, writes).sorted().toArray());
    }

    /** @param workedNanos the times at which the cluster is known to have worked, in order */
    static List<FaultInterval> of(List<FaultRecord> faults, long[] workedNanos) {
        List<FaultInterval> all = new ArrayList<>();
        for (FaultRecord fault : faults) {
            long recoveryNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, fault.recoveryMillis()));
            all.add(new FaultInterval(fault.beganNanos(), fault.endedNanos() + recoveryNanos));
        }
        for (int i = 1; i < workedNanos.length; i++) {
            if (workedNanos[i] - workedNanos[i - 1] > LONG_GAP_NANOS) {
                all.add(new FaultInterval(workedNanos[i - 1], workedNanos[i]));
            }
        }
        all.sort(Comparator.comparingLong(FaultInterval::fromNanos));
        return withoutOverlaps(all);
    }

    private static List<FaultInterval> withoutOverlaps(List<FaultInterval> sorted) {
        List<FaultInterval> disjoint = new ArrayList<>();
        long coveredNanos = Long.MIN_VALUE;
        for (FaultInterval next : sorted) {
            if (next.toNanos() > coveredNanos) {
                disjoint.add(new FaultInterval(Math.max(coveredNanos, next.fromNanos()), next.toNanos()));
                coveredNanos = next.toNanos();
            }
        }
        return disjoint;
    }
}
