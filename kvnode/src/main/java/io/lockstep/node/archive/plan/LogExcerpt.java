package io.lockstep.node.archive.plan;

import com.google.common.collect.Lists;
import io.lockstep.node.archive.LogBranch;
import io.lockstep.node.archive.ObjectName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A range of log entries on one branch, from after {@code afterIndex} up to {@code lastIndex}, and the segments that
 * hold them.
 */
public record LogExcerpt(LogBranch branch, List<ObjectName> segments, long afterIndex, long lastIndex) {
    /**
     * Finds the excerpts between two targets, both included. If a time matches several positions, it takes the widest
     * range.
     */
    record Finder(DistinctBranches branches, ArchiveContents contents, long nowMillis, Consumer<String> notes) {
        List<LogExcerpt> between(RestoreTarget since, RestoreTarget until) throws IOException {
            List<LogExcerpt> excerpts = new ArrayList<>();
            for (LogBranch branch : branches.all()) {
                TimestampSearch.Point from = points(branch, since, true).get(0);
                TimestampSearch.Point to =
                        Lists.reverse(points(branch, until, false)).get(0);
                if (from.index() < to.index() && !branch.segments().isEmpty()) {
                    excerpts.add(new LogExcerpt(
                            branch,
                            branch.between(
                                    firstNumber(branch, from), to.segment().number()),
                            from.index(),
                            to.index()));
                }
            }
            return excerpts;
        }

        private long firstNumber(LogBranch branch, TimestampSearch.Point from) throws IOException {
            long number = from.segment().number();
            while (number > branch.first().number()
                    && contents.outline(branch.segment(number).orElseThrow()).afterIndex() > from.index()) {
                number--;
            }
            return number;
        }

        /** @param isStart whether the points lie before the target's own changes */
        private List<TimestampSearch.Point> points(LogBranch branch, RestoreTarget target, boolean isStart)
                throws IOException {
            return switch (target.kind()) {
                case LATEST -> List.of(end(branch));
                case TIME -> ofTime(branch, target, isStart);
                case REVISION -> List.of(ofRevision(branch, target, isStart));
            };
        }

        private static TimestampSearch.Point start(LogBranch branch) {
            return new TimestampSearch.Point(branch.first(), -1);
        }

        private static TimestampSearch.Point end(LogBranch branch) {
            return new TimestampSearch.Point(branch.tip(), Long.MAX_VALUE);
        }

        private List<TimestampSearch.Point> ofTime(LogBranch branch, RestoreTarget time, boolean isStart)
                throws IOException {
            if (time.value() <= 0 || branch.segments().isEmpty()) {
                return List.of(start(branch));
            }
            TimestampSearch found = new TimestampSearch(branch, time.value() - (isStart ? 1 : 0), nowMillis);
            List<TimestampSearch.Point> points = found.points(contents);
            if (points.size() > 1) {
                notes.accept("a leader's clock was wrong around " + time
                        + ", so the list may include requests from before or after that time");
            }
            return points.isEmpty() ? found.pointsAtEdge(contents) : points;
        }

        private TimestampSearch.Point ofRevision(LogBranch branch, RestoreTarget revision, boolean isStart)
                throws IOException {
            List<RevisionRestorePlanner.Hit> hits =
                    new RevisionRestorePlanner(branches, contents).hits(branch, revision.value());
            if (!hits.isEmpty()) {
                RestorePlan plan = hits.get(isStart ? 0 : hits.size() - 1).plan();
                return new TimestampSearch.Point(
                        plan.range().last(), contents.reach(plan).orElseThrow().index() - (isStart ? 1 : 0));
            }
            if (revision.isBefore(branch.first())) {
                return start(branch);
            }
            if (branch.tip().revision() < revision.value()) {
                return end(branch);
            }
            throw branches.notRestorable(revision, PlanRefusedException.Why.MISSING_OBJECT);
        }
    }
}
