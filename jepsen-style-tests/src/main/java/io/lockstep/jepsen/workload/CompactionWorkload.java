package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CheckerInput;
import io.lockstep.jepsen.check.CompactionChecker;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.util.List;
import java.util.SplittableRandom;

/** Changes a few keys, reads them at old revisions, and now and then compacts the oldest of those revisions. */
public final class CompactionWorkload implements Workload {
    static final String NAME = "compaction";
    private static final String PREFIX = "c/";
    private static final int KEYS = 12;
    private static final int KEPT = 200;
    private static final int READ_BACK = 300;

    private long newestRevision = 1; // shared by the client threads, guarded by this
    private final UniqueValueGenerator values = new UniqueValueGenerator();

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public synchronized Action next(int thread, SplittableRandom random) {
        int share = random.nextInt(1_000);
        String key = PREFIX + random.nextInt(KEYS);
        if (share < 450) {
            return new Action.Write(key, values.next());
        }
        if (share < 550) {
            return new Action.Delete(key);
        }
        if (share < 850) {
            return new Action.ReadAt(key, Math.max(1, newestRevision - random.nextInt(READ_BACK)));
        }
        return share < 980 || newestRevision <= KEPT
                ? new Action.Read(key, Consistency.LINEARIZABLE)
                : new Action.Compact(newestRevision - KEPT);
    }

    @Override
    public synchronized void ended(int thread, Operation operation) {
        if (operation.outcome() == Outcome.OK) {
            newestRevision = Math.max(newestRevision, operation.known().revision());
        }
    }

    @Override
    public List<Action> finalReads() {
        return Workload.readsOf(PREFIX, KEYS);
    }

    @Override
    public List<CheckResult> check(CheckerInput input) {
        return List.of(CompactionChecker.check(input.history(), input.originNanos()));
    }

    @Override
    public boolean needsEventLogRecorder() {
        return true;
    }
}
