package io.lockstep.node.archive.plan;

import com.google.common.collect.Lists;
import io.lockstep.node.archive.Branch;
import io.lockstep.node.archive.Name;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A range of log entries on one branch, from after {@code afterIndex} up to {@code lastIndex}, and the segments that
 * hold them.
 */
public record Excerpt(Branch branch, List<Name> segments, long afterIndex, long lastIndex) {
    /**
     * Finds the excerpts between two targets, both included. If a time matches several positions, it takes the widest
     * range.
     */
    record Finder(Branches branches, Contents contents, long nowMillis, Consumer<String> notes) {
        List<Excerpt> between(Moment since, Moment until) throws IOException {
            List<Excerpt> excerpts = new ArrayList<>();
            for (Branch branch : branches.all()) {
                Crossings.Point from = points(branch, since, true).get(0);
                Crossings.Point to = Lists.reverse(points(branch, until, false)).get(0);
                if (from.index() < to.index() && !branch.segments().isEmpty()) {
                    excerpts.add(new Excerpt(
                            branch,
                            branch.between(
                                    firstNumber(branch, from), to.segment().number()),
                            from.index(),
                            to.index()));
                }
            }
            return excerpts;
        }

        private long firstNumber(Branch branch, Crossings.Point from) throws IOException {
            long number = from.segment().number();
            while (number > branch.first().number()
                    && contents.outline(branch.segment(number).orElseThrow()).afterIndex() > from.index()) {
                number--;
            }
            return number;
        }

        /** @param isStart whether the points lie before the moment's own changes */
        private List<Crossings.Point> points(Branch branch, Moment moment, boolean isStart) throws IOException {
            return switch (moment.kind()) {
                case LATEST -> List.of(end(branch));
                case TIME -> ofTime(branch, moment, isStart);
                case REVISION -> List.of(ofRevision(branch, moment, isStart));
            };
        }

        private static Crossings.Point start(Branch branch) {
            return new Crossings.Point(branch.first(), -1);
        }

        private static Crossings.Point end(Branch branch) {
            return new Crossings.Point(branch.tip(), Long.MAX_VALUE);
        }

        private List<Crossings.Point> ofTime(Branch branch, Moment time, boolean isStart) throws IOException {
            if (time.value() <= 0 || branch.segments().isEmpty()) {
                return List.of(start(branch));
            }
            Crossings found = new Crossings(branch, time.value() - (isStart ? 1 : 0), nowMillis);
            List<Crossings.Point> points = found.points(contents);
            if (points.size() > 1) {
                notes.accept("a leader's clock was wrong around " + time
                        + ", so the list may include requests from before or after that time");
            }
            return points.isEmpty() ? found.pointsAtEdge(contents) : points;
        }

        private Crossings.Point ofRevision(Branch branch, Moment revision, boolean isStart) throws IOException {
            List<ByRevision.Hit> hits = new ByRevision(branches, contents).hits(branch, revision.value());
            if (!hits.isEmpty()) {
                Plan plan = hits.get(isStart ? 0 : hits.size() - 1).plan();
                return new Crossings.Point(
                        plan.way().last(), contents.reach(plan).orElseThrow().index() - (isStart ? 1 : 0));
            }
            if (revision.isBefore(branch.first())) {
                return start(branch);
            }
            if (branch.tip().revision() < revision.value()) {
                return end(branch);
            }
            throw branches.lacks(revision, PlanRefusedException.Why.MISSING_OBJECT);
        }
    }
}
