package io.lockstep.node.archive.plan;

import com.google.common.collect.Lists;
import io.lockstep.node.archive.LeaderRun;
import io.lockstep.node.archive.LogBranch;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.plan.PlanRefusedException.Why;
import io.lockstep.node.base.position.TimeToLogPosition;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.time.TimestampFormat;
import io.lockstep.proto.timeline.HistoryComparison;
import io.lockstep.proto.timeline.TimelineLists;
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
record LatestRestorePlanner(DistinctBranches branches, ArchiveContents contents, long nowMillis) {
    private record End(LogBranch branch) implements DistinctBranches.Match {
        @Override
        public List<ObjectName> objects() {
            return List.of(branch.end());
        }
    }

    RestorePlan plan(String run) throws IOException {
        List<LogBranch> all =
                DistinctBranches.ofRun(
                                run,
                                RestoreTarget.LATEST,
                                branches.all().stream().map(End::new).toList())
                        .stream()
                        .map(End::branch)
                        .toList();
        List<LogBranch> contenders = new ArrayList<>();
        for (LogBranch branch : all) {
            if (!isSuperseded(branch, all)) {
                contenders.add(branch);
            }
        }
        if (contenders.size() != 1) {
            throw severalHistories(contenders.isEmpty() ? all : contenders);
        }
        return RestorePlan.toEndOf(contenders.get(0))
                .orElseThrow(() -> new PlanRefusedException(
                        Why.MISSING_OBJECT,
                        describeUnrestorable(contenders.get(0))
                                + ": name that time or revision, if the later changes may be lost"));
    }

    private boolean isSuperseded(LogBranch branch, List<LogBranch> all) throws IOException {
        for (LogBranch other : Lists.reverse(all)) {
            if (!other.equals(branch) && supersedes(other, branch)) {
                return true;
            }
        }
        return false;
    }

    private boolean supersedes(LogBranch later, LogBranch earlier) throws IOException {
        History history = contents.history(later).orElse(null);
        History earlierHistory = contents.history(earlier).orElse(null);
        if (history == null || earlierHistory == null) {
            return (later.bases().isEmpty() || earlier.bases().isEmpty())
                    && followsByName(later.first(), earlier.end());
        }
        return switch (HistoryComparison.of(history, earlierHistory)) {
            case CONTAINS -> true;
            case EQUAL -> isFurther(later, earlier);
            case IS_CONTAINED -> false;
            case FORKED, UNKNOWN ->
                TimelineLists.lastShared(history.getTimelinesList(), earlierHistory.getTimelinesList()) < 0
                        ? (wasEmptyBefore(earlierHistory, earlier, later)
                                        && history.getRevision() > TimelineLists.EMPTY)
                                || history.getTimelinesList().stream().anyMatch(next -> hasLeft(next, later, earlier))
                        : HistoryComparison.forkTimeline(history, earlierHistory).stream()
                                .anyMatch(next -> hasLeft(next, later, earlier));
        };
    }

    /**
     * A cluster that never had a key does not compete with the next one. A standby has no keys until it follows its
     * source.
     */
    private static boolean wasEmptyBefore(History history, LogBranch branch, LogBranch next) {
        return history.getRevision() <= TimelineLists.EMPTY
                && branch.end().millis() < next.first().millis();
    }

    /** Segments of release 0.4.0 show their history only with a base. */
    private static boolean followsByName(ObjectName start, ObjectName end) {
        return start.run().timeline() == end.run().timeline()
                && start.revision() >= end.revision()
                && isLater(start, end);
    }

    /** Orders two ends with the same keys. Users and leases may still differ. */
    private boolean isFurther(LogBranch one, LogBranch other) throws IOException {
        LeaderRun mine = one.tip().run();
        LeaderRun theirs = other.tip().run();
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

    private static boolean isLater(ObjectName one, ObjectName other) {
        return (one.run().chain().equals(other.run().chain()) && one.number() != other.number())
                ? one.number() > other.number()
                : one.millis() > other.millis();
    }

    /**
     * Whether the branch was abandoned in a recovery. Only clocks can show that it ended before the recovery, so any
     * sign of a wrong clock gives false.
     */
    private boolean hasLeft(Timeline next, LogBranch recovered, LogBranch left) {
        long startMillis = stamps(recovered).reduce(next.getStartedMillis(), Math::min);
        long endMillis = left.end().millis();
        return (next.getCause() == Timeline.Cause.RESTORE || next.getCause() == Timeline.Cause.PROMOTION)
                && endMillis < startMillis
                && !TimeToLogPosition.isFuture(next.getStartedMillis(), nowMillis)
                && stamps(left).allMatch(millis -> millis <= endMillis + TimeToLogPosition.USUAL_DIFFERENCE_MILLIS);
    }

    private LongStream stamps(LogBranch branch) {
        return branch.segments().stream()
                .mapToLong(ObjectName::millis)
                .filter(millis -> !TimeToLogPosition.isFuture(millis, nowMillis));
    }

    private String describeUnrestorable(LogBranch branch) {
        return "its log in " + branch.tip().run().chain() + "/ continues until "
                + TimestampFormat.of(branch.tip().millis())
                + ", but a base or a segment for that is missing or not yet written; "
                + branches.lastGoodBefore(branch.tip());
    }

    private PlanRefusedException severalHistories(List<LogBranch> contenders) throws IOException {
        boolean areKnown = true;
        for (LogBranch contender : contenders) {
            areKnown &= contents.history(contender).isPresent();
        }
        Why why = contenders.stream().anyMatch(contender -> contender.bases().isEmpty())
                ? Why.MISSING_OBJECT
                : areKnown ? Why.SEVERAL_HISTORIES : Why.UNKNOWN_HISTORY;
        return new PlanRefusedException(
                why,
                (areKnown ? "it holds" : "it may hold")
                        + " several histories, so choose one to restore, or move the folders of the unwanted ones away: "
                        + contenders.stream().map(this::advice).collect(Collectors.joining("; ")));
    }

    private String advice(LogBranch contender) {
        ObjectName end = contender.end();
        Optional<String> obstacle = contents.obstacle(contender);
        if (obstacle.isPresent()) {
            return "the one that ends at " + end.inWords() + " may be the only one, but " + obstacle.get();
        }
        return contender.bases().isEmpty()
                ? describeUnrestorable(contender)
                : "--at latest --run " + end.run().idText() + " ends at " + end.inWords() + " in "
                        + end.run().chain() + "/";
    }
}
