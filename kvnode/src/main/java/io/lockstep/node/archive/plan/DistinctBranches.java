package io.lockstep.node.archive.plan;

import com.google.common.collect.Lists;
import io.lockstep.node.archive.Catalog;
import io.lockstep.node.archive.LogBranch;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.RestorableRange;
import io.lockstep.node.archive.plan.PlanRefusedException.Why;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.archive.store.UnreadableObjectException;
import io.lockstep.proto.text.ShellQuoting;
import io.lockstep.proto.time.TimestampFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The branches of an archive, without those that are contained in another one.
 *
 * @param all sorted by start time
 */
record DistinctBranches(List<LogBranch> all) {
    static DistinctBranches of(Catalog catalog, ArchiveContents contents) throws IOException {
        List<LogBranch> kept = new ArrayList<>(catalog.branches());
        kept.sort(Comparator.comparingLong((LogBranch branch) -> branch.tip().number())
                .thenComparingLong(branch -> branch.tip().millis()));
        for (LogBranch branch : List.copyOf(kept)) {
            for (LogBranch other : Lists.reverse(kept)) {
                if (!other.equals(branch) && spans(other, branch) && hasEndOf(other, branch.tip(), contents)) {
                    kept.remove(branch);
                    break;
                }
            }
        }
        kept.sort(Comparator.comparingLong(branch -> branch.first().millis()));
        return new DistinctBranches(kept);
    }

    /** Whether the other branch covers this one's whole time span, and has a base for it. */
    private static boolean spans(LogBranch other, LogBranch branch) {
        return other.sharesChainWith(branch)
                && !branch.segments().isEmpty()
                && other.segment(branch.first().number()).isPresent()
                && Stream.concat(
                                Stream.of(other.tip()),
                                other.segment(branch.tip().number()).stream())
                        .anyMatch(name -> name.millis() >= branch.tip().millis())
                && branch.bases().stream().limit(1).allMatch(other::has)
                && (branch.end().equals(branch.tip())
                        || branch.end().revision() <= other.end().revision());
    }

    private static boolean isDeposedLeadersLastSegment(ObjectName tip, LogBranch branch) {
        return tip.link() == tip.run().id()
                && tip.revision() <= branch.tip().revision()
                && branch.segment(tip.number())
                        .filter(sibling -> sibling.link() == tip.link())
                        .isPresent();
    }

    /**
     * Whether the branch has the last entry of a segment. It bisects, starting at the likeliest number. If the objects
     * can't be read, only the one extra segment of a deposed leader counts as contained.
     */
    private static boolean hasEndOf(LogBranch branch, ObjectName tip, ArchiveContents contents) throws IOException {
        try {
            long index = contents.outline(tip).lastIndex();
            long low = branch.first().number();
            long high = branch.tip().number();
            for (long number = Math.min(tip.number(), high); low <= high; number = low + (high - low) / 2) {
                ObjectName segment = branch.segment(number).orElseThrow();
                ArchiveContents.Outline outline = contents.outline(segment);
                if (index < outline.afterIndex()) {
                    high = number - 1;
                } else if (index > outline.lastIndex()) {
                    low = number + 1;
                } else {
                    return contents.hasEndOf(segment, tip);
                }
            }
            return false;
        } catch (DamagedObjectException | UnreadableObjectException unknown) {
            return isDeposedLeadersLastSegment(tip, branch);
        }
    }

    List<RestorableRange> restorableRanges() {
        return all.stream()
                .flatMap(branch -> branch.restorableRanges().stream())
                .sorted(Comparator.comparingLong(range -> range.first().millis()))
                .toList();
    }

    /** A match on a branch, and the objects that hold it. */
    interface Match {
        LogBranch branch();

        List<ObjectName> objects();
    }

    /**
     * Applies {@code --run}: keeps the matches that this run wrote, or else those on a branch that includes the run.
     */
    static <T extends Match> List<T> ofRun(String run, RestoreTarget target, List<T> found)
            throws PlanRefusedException {
        if (run.isEmpty() || found.isEmpty()) {
            return found;
        }
        Predicate<List<ObjectName>> hasRun =
                names -> names.stream().anyMatch(name -> name.run().idText().equalsIgnoreCase(run));
        List<T> own = found.stream().filter(each -> hasRun.test(each.objects())).toList();
        List<T> kept = own.isEmpty()
                ? found.stream()
                        .filter(each -> hasRun.test(each.branch().segments()))
                        .toList()
                : own;
        if (kept.isEmpty()) {
            throw new PlanRefusedException(
                    Why.NOT_ARCHIVED,
                    "it has no run " + ShellQuoting.of(run) + " at " + target.inWords() + ": use " + runs(found));
        }
        return kept;
    }

    static PlanRefusedException severalHistories(RestoreTarget target, List<? extends Match> found) {
        return new PlanRefusedException(
                Why.SEVERAL_HISTORIES,
                "several clusters were writing it at " + target.inWords() + ": add " + runs(found));
    }

    private static String runs(List<? extends Match> found) {
        return found.stream()
                .map(each -> each.objects().get(0))
                .map(end -> "--run " + end.run().idText() + " (cluster "
                        + Long.toHexString(end.run().clusterId()) + ", begun "
                        + TimestampFormat.of(end.run().startedMillis()) + ", revision " + end.revision() + ")")
                .distinct()
                .collect(Collectors.joining(" or "));
    }

    PlanRefusedException notRestorable(RestoreTarget target, Why why) {
        String next = restorableRanges().stream()
                .map(RestorableRange::first)
                .filter(target::isBefore)
                .findFirst()
                .map(base -> ", and the first after it is " + base.inWords())
                .orElse("");
        return new PlanRefusedException(
                why, "it can't restore " + target.inWords() + ": " + lastGood(end -> !target.isBefore(end)) + next);
    }

    /**
     * Describes the last restorable state before an object. Within the object's chain it compares numbers, and in other
     * chains times.
     */
    String lastGoodBefore(ObjectName name) {
        return lastGood(end -> end.run().chain().equals(name.run().chain())
                ? end.number() < name.number()
                : end.millis() < name.millis());
    }

    private String lastGood(Predicate<ObjectName> isEarlier) {
        return restorableRanges().stream()
                .map(RestorableRange::last)
                .filter(isEarlier)
                .max(Comparator.comparingLong(ObjectName::millis))
                .map(end -> "the last good time before it is " + end.inWords())
                .orElse("it has no earlier time");
    }
}
