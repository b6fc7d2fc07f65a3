package io.lockstep.node.archive.plan;

import io.lockstep.node.archive.Branch;
import io.lockstep.node.archive.Name;
import io.lockstep.node.archive.Stretch;
import io.lockstep.node.archive.plan.PlanRefusedException.Why;
import io.lockstep.node.base.position.Placement;
import io.lockstep.proto.time.Times;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Plans the restore to a point in time (invariant A2). */
record ByTime(Branches branches, Contents contents, long nowMillis) {
    private record Offer(Plan plan, long revision, String words) {}

    Plan plan(Moment time, String run, Consumer<String> notes) throws IOException {
        List<Crossings> found = distinct(Branches.ofRun(run, time, find(time.value())));
        if (found.isEmpty()) {
            throw branches.lacks(time, Why.NOT_ARCHIVED);
        }
        if (found.size() > 1) {
            long runs = found.stream()
                    .map(each -> each.objects().get(0).run())
                    .distinct()
                    .count();
            throw (runs < found.size() || found.stream().anyMatch(Crossings::isDoubtful))
                    ? wrongClock(time, offers(found))
                    : Branches.several(time, found);
        }
        Plan plan = plan(time, found.get(0), notes);
        found.get(0).explain(notes);
        return plan;
    }

    private List<Crossings> find(long millis) {
        return branches.all().stream()
                .map(branch -> new Crossings(branch, millis, nowMillis))
                .filter(each -> !each.objects().isEmpty())
                .toList();
    }

    /**
     * Removes duplicates, because two branches share the segments before their fork. If there is a certain match, it
     * also removes those that only wrong timestamps produce.
     */
    private static List<Crossings> distinct(List<Crossings> found) {
        boolean hasCertain = found.stream().anyMatch(each -> !each.isDoubtful());
        Map<List<Name>, Crossings> distinct = new LinkedHashMap<>();
        found.stream()
                .filter(each -> !hasCertain || !each.isDoubtful() || each.isEnclosed())
                .forEach(each -> distinct.putIfAbsent(each.objects(), each));
        return List.copyOf(distinct.values());
    }

    private Plan plan(Moment time, Crossings only, Consumer<String> notes) throws IOException {
        List<Crossings.Point> points = only.points(contents);
        if (points.isEmpty()) {
            return Plan.toEndOf(Stretch.of(only.objects().get(0)));
        }
        boolean isInside = !only.mayBeEarlier() && !only.mayBeLater();

        if (isInside && points.size() == 1) {
            return only.planTo(points.get(0)).orElseThrow(() -> branches.lacks(time, Why.MISSING_OBJECT));
        }
        List<Offer> offers = offers(List.of(only));
        if (isInside && offers.size() == 1 && offers.get(0).plan().stop() instanceof Plan.AtEntry) {
            notes.accept(
                    "a leader's clock was wrong, so several states match that time. They have the same keys, and the earliest one is used");
            return offers.get(0).plan();
        }
        throw wrongClock(time, offers);
    }

    private List<Offer> offers(List<Crossings> found) throws IOException {
        List<Offer> offers = new ArrayList<>();
        for (Crossings each : found) {
            Map<Long, Offer> byRevision = new LinkedHashMap<>();
            for (Crossings.Point point : each.points(contents)) {
                offer(each, point).ifPresent(offer -> byRevision.putIfAbsent(offer.revision(), offer));
            }
            offers.addAll(byRevision.values());
        }
        return offers;
    }

    /** If no base precedes the point, offers the first restorable state after it instead. */
    private Optional<Offer> offer(Crossings found, Crossings.Point point) throws IOException {
        Optional<Plan> plan = found.planTo(point);
        Optional<Contents.Reached> reached = plan.isEmpty() ? Optional.empty() : contents.reach(plan.get());
        if (reached.isEmpty()) {
            return found.branch().bases().stream()
                    .findFirst()
                    .map(base -> new Offer(
                            Plan.toEndOf(Stretch.of(base)),
                            base.revision(),
                            "its oldest state, of " + Times.of(base.millis())));
        }
        return Optional.of(new Offer(plan.orElseThrow(), reached.get().revision(), neighbours(found.branch(), point)));
    }

    private String neighbours(Branch branch, Crossings.Point point) throws IOException {
        Name segment = point.segment();
        Name before = branch.segment(segment.number() - 1).orElse(segment);
        Contents.Outline outline = contents.outline(segment);
        long next = outline.entries().stream()
                .mapToLong(Placement.Stamped::place)
                .filter(index -> index > point.index())
                .findFirst()
                .orElse(0);
        return "after "
                + contents.change(point.index() > outline.afterIndex() ? segment : before, point.index())
                        .orElse(Times.of(before.millis()))
                + ", before " + contents.change(segment, next).orElse(Times.of(segment.millis()));
    }

    private PlanRefusedException wrongClock(Moment time, List<Offer> offers) {
        if (offers.isEmpty()) {
            return branches.lacks(time, Why.MISSING_OBJECT);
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
                : " --run " + offer.plan().way().last().run().idText();
        return "--at " + offer.revision() + run + " (" + offer.words() + ")";
    }
}
