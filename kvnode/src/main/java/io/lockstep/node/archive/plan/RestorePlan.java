package io.lockstep.node.archive.plan;

import io.lockstep.node.archive.LogBranch;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.RestorableRange;
import io.lockstep.node.base.position.TimeToLogPosition;
import java.util.Optional;

/**
 * A position in an archive, and the objects that are needed to restore it. A restore starts from the newest base that
 * is intact and not beyond the position.
 */
public record RestorePlan(RestorableRange range, Stop stop) {
    /** Where the replay ends. */
    public sealed interface Stop {}

    public record AtEnd() implements Stop {}

    /** @param millis the time that was asked for */
    public record AtEntry(long index, long millis) implements Stop {}

    /**
     * @param afterNumber the segments up to this number are applied in full, because a standby's revision can decrease
     * when it copies its source
     */
    public record AtRevision(long revision, long afterNumber) implements Stop {}

    static RestorePlan toEndOf(RestorableRange range) {
        return new RestorePlan(range, new AtEnd());
    }

    /** Returns empty if the branch has no base. */
    public static Optional<RestorePlan> toEndOf(LogBranch branch) {
        return branch.until(branch.tip(), base -> true).map(RestorePlan::toEndOf);
    }

    /**
     * Whether a restore can start from a base whose last entry has this index. A base from exactly the requested time
     * is accepted even if it is beyond the position: its extra writes were in flight then.
     */
    public boolean canStartAt(ObjectName base, long index) {
        return !(stop instanceof AtEntry entry)
                || index <= entry.index()
                || (base.millis() <= entry.millis()
                        && base.millis() >= entry.millis() - TimeToLogPosition.USUAL_DIFFERENCE_MILLIS);
    }
}
