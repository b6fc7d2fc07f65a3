package io.lockstep.node.archive.plan;

import io.lockstep.node.archive.Branch;
import io.lockstep.node.archive.Name;
import io.lockstep.node.archive.Stretch;
import io.lockstep.node.base.position.TimeToPosition;
import java.util.Optional;

/**
 * A position in an archive, and the objects that are needed to restore it. A restore starts from the newest base that
 * is intact and not beyond the position.
 */
public record Plan(Stretch way, Stop stop) {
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

    static Plan toEndOf(Stretch way) {
        return new Plan(way, new AtEnd());
    }

    /** Returns empty if the branch has no base. */
    public static Optional<Plan> toEndOf(Branch branch) {
        return branch.until(branch.tip(), base -> true).map(Plan::toEndOf);
    }

    /**
     * Whether a restore can start from a base whose last entry has this index. A base from just the requested time is
     * accepted even if it is beyond the position: its extra writes were in flight then.
     */
    public boolean canStartAt(Name base, long index) {
        return !(stop instanceof AtEntry entry)
                || index <= entry.index()
                || (base.millis() <= entry.millis()
                        && base.millis() >= entry.millis() - TimeToPosition.USUAL_DIFFERENCE_MILLIS);
    }
}
