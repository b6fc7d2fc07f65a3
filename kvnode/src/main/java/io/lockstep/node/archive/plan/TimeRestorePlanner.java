package io.lockstep.node.archive.plan;

import io.lockstep.node.archive.LogBranch;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.RestorableRange;
import io.lockstep.node.archive.plan.PlanRefusedException.Why;
import io.lockstep.node.base.position.TimeLookupResult;
import io.lockstep.proto.time.TimestampFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Plans the restore to a point in time (invariant A2). */
record TimeRestorePlanner(DistinctBranches branches, ArchiveContents contents, long nowMillis) {
    private record Offer(RestorePlan plan, long revision, String words) {}

    RestorePlan plan(RestoreTarget time, String run, Consumer<String> notes) throws IOException {
        List<TimestampSearch> found = distinct(DistinctBranches.ofRun(run, time, find(time.value())));
        if (found.isEmpty()) {
            throw branches.notRestorable(time, Why.NOT_ARCHIVED);
        }
        if (found.size() > 1) {
            long runs = found.stream()
                    .map(each -> each.objects().get(0).run())
                    .distinct()
                    .count();
            throw (runs < found.size() || found.stream().anyMatch(TimestampSearch::isAmbiguous))
                    ? wrongClock(time, offers(found))
                    : DistinctBranches.severalHistories(time, found);
        }
        RestorePlan plan = plan(time, found.get(0), notes);
        found.get(0).explain(notes);
        return plan;
    }

    private List<TimestampSearch> find(long millis) {
        return branches.all().stream()
                .map(branch -> new TimestampSearch(branch, millis, nowMillis))
                .filter(each -> !each.objects().isEmpty())
                .toList();
    }

    /**
     * Removes duplicates, because two branches share the segments before their fork. If there is a certain match, it
     * also removes those that only wrong timestamps produce.
     */
    private static List<TimestampSearch> distinct(List<TimestampSearch> found) {
        boolean hasCertain = found.stream().anyMatch(each -> !each.isAmbiguous());
        Map<List<ObjectName>, TimestampSearch> distinct = new LinkedHashMap<>();
        found.stream()
                .filter(each -> !hasCertain || !each.isAmbiguous() || each.isEnclosed())
                .forEach(each -> distinct.putIfAbsent(each.objects(), each));
        return List.copyOf(distinct.values());
    }

    private RestorePlan plan(RestoreTarget time, TimestampSearch only, Consumer<String> notes) throws IOException {
        List<TimestampSearch.Point> points = only.points(contents);
        if (points.isEmpty()) {
            return RestorePlan.toEndOf(RestorableRange.of(only.objects().get(0)));
        }
        boolean isInside = !only.mayBeEarlier() && !only.mayBeLater();

        if (isInside && points.size() == 1) {
            return only.planTo(points.get(0)).orElseThrow(() -> branches.notRestorable(time, Why.MISSING_OBJECT));
        }
        List<Offer> offers = offers(List.of(only));
        if (isInside && offers.size() == 1 && offers.get(0).plan().stop() instanceof RestorePlan.AtEntry) {
            notes.accept(
                    "a leader's clock was wrong, so several states match that time. They have the same keys, and the earliest one is used");
            return offers.get(0).plan();
        }
        throw wrongClock(time, offers);
    }

    private List<Offer> offers(List<TimestampSearch> found) throws IOException {
        List<Offer> offers = new ArrayList<>();
        for (TimestampSearch each : found) {
            Map<Long, Offer> byRevision = new LinkedHashMap<>();
            for (TimestampSearch.Point point : each.points(contents)) {
                offer(each, point).ifPresent(offer -> byRevision.putIfAbsent(offer.revision(), offer));
            }
            offers.addAll(byRevision.values());
        }
        return offers;
    }

    /** If no base precedes the point, offers the first restorable state after it instead. */
    private Optional<Offer> offer(TimestampSearch found, TimestampSearch.Point point) throws IOException {
        Optional<RestorePlan> plan = found.planTo(point);
        Optional<ArchiveContents.Reached> reached = plan.isEmpty() ? Optional.empty() : contents.reach(plan.get());
        if (reached.isEmpty()) {
            return found.branch().bases().stream()
                    .findFirst()
                    .map(base -> new Offer(
                            RestorePlan.toEndOf(RestorableRange.of(base)),
                            base.revision(),
                            "its oldest state, of " + TimestampFormat.of(base.millis())));
        }
        return Optional.of(new Offer(plan.orElseThrow(), reached.get().revision(), neighbours(found.branch(), point)));
    }

    private String neighbours(LogBranch branch, TimestampSearch.Point point) throws IOException {
        ObjectName segment = point.segment();
        ObjectName before = branch.segment(segment.number() - 1).orElse(segment);
        ArchiveContents.Outline outline = contents.outline(segment);
        long next = outline.entries().stream()
                .mapToLong(TimeLookupResult.Stamped::place)
                .filter(index -> index > point.index())
                .findFirst()
                .orElse(0);
        return "after "
                + contents.change(point.index() > outline.afterIndex() ? segment : before, point.index())
                        .orElse(TimestampFormat.of(before.millis()))
                + ", before " + contents.change(segment, next).orElse(TimestampFormat.of(segment.millis()));
    }

    private PlanRefusedException wrongClock(RestoreTarget time, List<Offer> offers) {
        if (offers.isEmpty()) {
            return branches.notRestorable(time, Why.MISSING_OBJECT);
        }
        return new PlanRefusedException(
                Why.WRONG_CLOCK,
                "a leader's clock was wrong, so it can't tell which state the cluster had at " + time
                        + ": choose a revision with "
                        + offers.stream().map(this::advice).distinct().collect(Collectors.joining(" or "))
                        + (offers.size() > 1 ? ", or one between them" : ""));
    }

    private String advice(Offer offer) {
        String run = branches.all().size() == 1
                ? ""
                : " --run " + offer.plan().range().last().run().idText();
        return "--at " + offer.revision() + run + " (" + offer.words() + ")";
    }
}
