package io.lockstep.node.archive.plan;

import io.lockstep.node.archive.LogBranch;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.RestorableRange;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What an archive can and cannot restore since a given time or revision, judged by the names of its objects. If a time
 * matches several positions, the earliest counts.
 */
public final class RestoreCoverage {
    private final DistinctBranches branches;
    private final RestoreTarget since;
    private final long nowMillis;
    private final List<RestorableRange> restorableRanges = new ArrayList<>();

    /** The branches whose first base is too late to restore the start of their part of the span. */
    private final List<LogBranch> late = new ArrayList<>();

    RestoreCoverage(DistinctBranches branches, RestoreTarget since, long nowMillis) {
        this.branches = branches;
        this.since = since;
        this.nowMillis = nowMillis;
        branches.all().forEach(branch -> start(branch, since).ifPresent(start -> add(branch, start)));
    }

    /** Returns the first object that a restore to the target may need; empty if the branch ends before the target. */
    private Optional<ObjectName> start(LogBranch branch, RestoreTarget target) {
        Stream<ObjectName> end = Stream.of(branch.end());
        return switch (target.kind()) {
            case LATEST -> Optional.empty();
            case REVISION ->
                Stream.concat(branch.segments().stream(), end)
                        .filter(name -> name.revision() >= target.value())
                        .findFirst();
            case TIME -> {
                TimestampSearch found = new TimestampSearch(branch, target.value(), nowMillis);
                yield found.mayBeEarlier()
                        ? Optional.of(branch.first())
                        : Stream.concat(found.objects().stream(), end.filter(target::isBefore))
                                .findFirst();
            }
        };
    }

    private void add(LogBranch branch, ObjectName start) {
        Predicate<ObjectName> isEarly = base -> since.isBefore(base)
                ? since.kind() == RestoreTarget.Kind.TIME
                        && base.number() < start.number()
                        && base.revision() <= start.revision()
                : base.number() <= start.number();
        branch.restorableRanges().forEach(range -> restorableRanges.add(range.from(isEarly)));
        if (branch.bases().stream().noneMatch(isEarly)) {
            late.add(branch);
        }
    }

    /** Returns the objects that restores of the span read. */
    public List<RestorableRange> restorableRanges() {
        return restorableRanges;
    }

    /** Describes the segments that are missing after a base of their chain, up to a target. */
    public List<String> holes(RestoreTarget until) {
        return late.stream()
                .filter(branch -> !branch.segments().isEmpty())
                .filter(branch -> branches.all().stream()
                        .anyMatch(earlier -> earlier.sharesChainWith(branch)
                                && !earlier.bases().isEmpty()
                                && earlier.bases().get(0).number()
                                        < branch.first().number()
                                && start(earlier, until).isEmpty()))
                .map(branch -> "the segment before " + branch.first() + " is missing; "
                        + branches.lastGoodBefore(branch.first()))
                .toList();
    }

    /** Describes each part of the span that no base precedes. The time before a cluster's first write is not a gap. */
    public List<String> gaps() {
        return late.stream()
                .flatMap(branch -> branch.bases().stream().limit(1))
                .filter(base -> base.number() > 1
                        || base.revision() > TimelineLists.EMPTY
                        || branches.all().size() > 1)
                .map(base -> "it can't restore everything since " + since.inWords()
                        + ", because a base or the log is missing before " + base.inWords() + "; "
                        + branches.lastGoodBefore(base))
                .distinct()
                .toList();
    }
}
