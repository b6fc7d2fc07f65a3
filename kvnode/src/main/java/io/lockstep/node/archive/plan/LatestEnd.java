package io.lockstep.node.archive.plan;

import com.google.common.collect.Lists;
import io.lockstep.node.archive.Branch;
import io.lockstep.node.archive.Name;
import io.lockstep.node.archive.Run;
import io.lockstep.node.archive.plan.PlanRefusedException.Why;
import io.lockstep.node.base.position.TimeToPosition;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.time.Times;
import io.lockstep.proto.timeline.Kinship;
import io.lockstep.proto.timeline.Timelines;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Plans the restore of the newest state: the end of the only branch that no other supersedes.
 *
 * <p>A branch supersedes another if it has all the other's changes, or if an operator abandoned the other in a recovery
 * and it did not continue afterwards. Timestamps never rank two histories, because a member whose disk was rolled back
 * or wiped writes the newest objects.
 */
record LatestEnd(Branches branches, Contents contents, long nowMillis) {
    private record End(Branch branch) implements Branches.Find {
        @Override
        public List<Name> objects() {
            return List.of(branch.end());
        }
    }

    Plan plan(String run) throws IOException {
        List<Branch> all = Branches.ofRun(
                        run,
                        Moment.LATEST,
                        branches.all().stream().map(End::new).toList())
                .stream()
                .map(End::branch)
                .toList();
        List<Branch> rivals = new ArrayList<>();
        for (Branch branch : all) {
            if (!isSuperseded(branch, all)) {
                rivals.add(branch);
            }
        }
        if (rivals.size() != 1) {
            throw several(rivals.isEmpty() ? all : rivals);
        }
        return Plan.toEndOf(rivals.get(0))
                .orElseThrow(() -> new PlanRefusedException(
                        Why.MISSING_OBJECT,
                        stranded(rivals.get(0)) + ": name that time or revision, if the later changes may be lost"));
    }

    private boolean isSuperseded(Branch branch, List<Branch> all) throws IOException {
        for (Branch other : Lists.reverse(all)) {
            if (!other.equals(branch) && supersedes(other, branch)) {
                return true;
            }
        }
        return false;
    }

    private boolean supersedes(Branch later, Branch earlier) throws IOException {
        History history = contents.history(later).orElse(null);
        History earlierHistory = contents.history(earlier).orElse(null);
        if (history == null || earlierHistory == null) {
            return (later.bases().isEmpty() || earlier.bases().isEmpty())
                    && followsByName(later.first(), earlier.end());
        }
        return switch (Kinship.of(history, earlierHistory)) {
            case CONTAINS -> true;
            case EQUAL -> isFurther(later, earlier);
            case IS_CONTAINED -> false;
            case FORKED, UNKNOWN ->
                Timelines.lastShared(history.getTimelinesList(), earlierHistory.getTimelinesList()) < 0
                        ? (wasEmptyBefore(earlierHistory, earlier, later) && history.getRevision() > Timelines.EMPTY)
                                || history.getTimelinesList().stream().anyMatch(next -> hasLeft(next, later, earlier))
                        : Kinship.departure(history, earlierHistory).stream()
                                .anyMatch(next -> hasLeft(next, later, earlier));
        };
    }

    /**
     * A cluster that never had a key does not compete with the next one. A standby has no keys until it follows its
     * source.
     */
    private static boolean wasEmptyBefore(History history, Branch branch, Branch next) {
        return history.getRevision() <= Timelines.EMPTY
                && branch.end().millis() < next.first().millis();
    }

    /** Segments of release 0.4.0 show their history only with a base. */
    private static boolean followsByName(Name start, Name end) {
        return start.run().timeline() == end.run().timeline()
                && start.revision() >= end.revision()
                && isLater(start, end);
    }

    /** Orders two ends with the same keys. Users and leases may still differ. */
    private boolean isFurther(Branch one, Branch other) throws IOException {
        Run mine = one.tip().run();
        Run theirs = other.tip().run();
        boolean isOneLog = mine.clusterId() == theirs.clusterId()
                && mine.timeline() == theirs.timeline()
                && !one.segments().isEmpty()
                && !other.segments().isEmpty();
        long lead = isOneLog
                ? contents.outline(one.tip()).lastIndex()
                        - contents.outline(other.tip()).lastIndex()
                : 0;
        return lead == 0 ? isLater(one.end(), other.end()) : lead > 0;
    }

    private static boolean isLater(Name one, Name other) {
        return (one.run().chain().equals(other.run().chain()) && one.number() != other.number())
                ? one.number() > other.number()
                : one.millis() > other.millis();
    }

    /**
     * Whether the branch was abandoned in a recovery. Only clocks can show that it ended before the recovery, so any
     * sign of a wrong clock gives false.
     */
    private boolean hasLeft(Timeline next, Branch recovered, Branch left) {
        long startMillis = stamps(recovered).reduce(next.getStartedMillis(), Math::min);
        long endMillis = left.end().millis();
        return (next.getCause() == Timeline.Cause.RESTORE || next.getCause() == Timeline.Cause.PROMOTION)
                && endMillis < startMillis
                && !TimeToPosition.isFuture(next.getStartedMillis(), nowMillis)
                && stamps(left).allMatch(millis -> millis <= endMillis + TimeToPosition.USUAL_DIFFERENCE_MILLIS);
    }

    private LongStream stamps(Branch branch) {
        return branch.segments().stream()
                .mapToLong(Name::millis)
                .filter(millis -> !TimeToPosition.isFuture(millis, nowMillis));
    }

    private String stranded(Branch branch) {
        return "its log in " + branch.tip().run().chain() + "/ continues until "
                + Times.of(branch.tip().millis()) + ", but a base or a segment for that is missing or not yet written; "
                + branches.lastGoodBefore(branch.tip());
    }

    private PlanRefusedException several(List<Branch> rivals) throws IOException {
        boolean areKnown = true;
        for (Branch rival : rivals) {
            areKnown &= contents.history(rival).isPresent();
        }
        Why why = rivals.stream().anyMatch(rival -> rival.bases().isEmpty())
                ? Why.MISSING_OBJECT
                : areKnown ? Why.SEVERAL_HISTORIES : Why.UNKNOWN_HISTORY;
        return new PlanRefusedException(
                why,
                (areKnown ? "it holds" : "it may hold")
                        + " several histories, so choose one to restore, or move the folders of the unwanted ones away: "
                        + rivals.stream().map(this::advice).collect(Collectors.joining("; ")));
    }

    private String advice(Branch rival) {
        Name end = rival.end();
        Optional<String> obstacle = contents.obstacle(rival);
        if (obstacle.isPresent()) {
            return "the one that ends at " + end.inWords() + " may be the only one, but " + obstacle.get();
        }
        return rival.bases().isEmpty()
                ? stranded(rival)
                : "--at latest --run " + end.run().idText() + " ends at " + end.inWords() + " in "
                        + end.run().chain() + "/";
    }
}
