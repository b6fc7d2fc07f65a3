package io.lockstep.node.archive.plan;

import com.google.common.collect.Lists;
import io.lockstep.node.archive.LogBranch;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.base.position.TimeLookupResult;
import io.lockstep.node.base.position.TimeLookupResult.Candidate;
import io.lockstep.node.base.position.TimeLookupResult.Stamped;
import io.lockstep.node.base.position.TimeLookupResult.Verdict;
import io.lockstep.node.base.position.TimeToLogPosition;
import io.lockstep.proto.time.TimestampFormat;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds the log positions on one branch that match a time. It runs {@link TimeToLogPosition} twice: over the segments'
 * names, and then over the entries of each segment that may hold the time. A segment completes the archive up to the
 * time in its name, whatever the timestamps of its entries.
 */
final class TimestampSearch implements DistinctBranches.Match {
    /** How far an entry's timestamp may lie outside its segment's time span: both may have waited for a majority. */
    private static final long LATE_MILLIS = 15_000;

    private final LogBranch branch;
    private final long millis;
    private final long nowMillis;
    private final TimeLookupResult byNames;
    private boolean hasTakenEarliest;

    /** The point after an entry, which is in this segment or before it. */
    record Point(ObjectName segment, long index) {}

    TimestampSearch(LogBranch branch, long millis, long nowMillis) {
        this.branch = branch;
        this.millis = millis;
        this.nowMillis = nowMillis;
        TimeToLogPosition search = new TimeToLogPosition(millis - 1, nowMillis);
        branch.segments().forEach(segment -> search.see(segment.number(), segment.millis()));
        this.byNames = search.result();
    }

    @Override
    public LogBranch branch() {
        return branch;
    }

    /** Returns the segments that may hold the time, or else the base of exactly that time. */
    @Override
    public List<ObjectName> objects() {
        List<ObjectName> segments = segments();
        return segments.isEmpty()
                ? branch.bases().stream()
                        .filter(base -> base.millis() == millis)
                        .limit(1)
                        .toList()
                : segments;
    }

    List<ObjectName> segments() {
        return isAmbiguous() || !(mayBeEarlier() || mayBeLater())
                ? candidates(byNames).stream()
                        .map(point -> point.next() == null
                                ? branch.tip()
                                : branch.segment(point.next().place()).orElseThrow())
                        .distinct()
                        .toList()
                : List.of();
    }

    private static List<Candidate> candidates(TimeLookupResult lookup) {
        return lookup.verdict() == Verdict.AMBIGUOUS ? lookup.candidates() : List.of(lookup.first());
    }

    boolean isAmbiguous() {
        return byNames.verdict() == Verdict.AMBIGUOUS;
    }

    /** Whether the time may lie before the branch's start. */
    boolean mayBeEarlier() {
        return byNames.first().last() == null && branch.first().millis() > millis;
    }

    /** Whether the time may lie after the branch's last segment. */
    boolean mayBeLater() {
        return candidates(byNames).stream().anyMatch(point -> point.next() == null);
    }

    /**
     * Whether the time lies between two segment names with plausible times. If not, it matches only through wrong
     * timestamps.
     */
    boolean isEnclosed() {
        return (!mayBeEarlier() && !mayBeLater())
                || byNames.candidates().stream()
                        .anyMatch(point -> point.last() != null
                                && point.next() != null
                                && point.last().millis() < millis
                                && point.next().millis() >= millis
                                && !TimeToLogPosition.isFuture(point.next().millis(), nowMillis));
    }

    /** Returns the distinct points that match the time, in log order. */
    List<Point> points(ArchiveContents contents) throws IOException {
        SortedMap<Long, Point> points = new TreeMap<>();
        for (ObjectName segment : segments()) {
            for (long index : indexesIn(segment, contents)) {
                points.putIfAbsent(index, new Point(segment, index));
            }
        }
        if (isAmbiguous() && mayBeLater()) {
            long last = outline(branch.tip(), contents).lastIndex();
            points.putIfAbsent(last, new Point(branch.tip(), last));
        }
        return List.copyOf(points.values());
    }

    /**
     * For a time outside the branch, returns its start or end. The entries there may lie a little outside the times in
     * the names.
     */
    List<Point> pointsAtEdge(ArchiveContents contents) throws IOException {
        ObjectName edge = mayBeEarlier() ? branch.first() : branch.tip();
        return Math.abs(edge.millis() - millis) > LATE_MILLIS
                ? List.of(new Point(edge, mayBeEarlier() ? -1 : Long.MAX_VALUE))
                : indexesIn(edge, contents).stream()
                        .map(index -> new Point(edge, index))
                        .toList();
    }

    /** The times of the two names stand in for the entries before and after the segment. */
    private List<Long> indexesIn(ObjectName segment, ArchiveContents contents) throws IOException {
        Optional<ObjectName> before = branch.segment(segment.number() - 1);
        ArchiveContents.Outline outline = outline(segment, contents);
        if (before.isPresent() && Math.abs(millis - before.get().millis()) <= LATE_MILLIS) {
            outline = withLateEntries(outline(before.get(), contents), outline);
        }
        TimeToLogPosition search = new TimeToLogPosition(millis, nowMillis);
        search.see(
                outline.afterIndex(),
                Math.min(millis, before.map(name -> name.millis() - LATE_MILLIS).orElse(0L)));
        outline.entries().forEach(entry -> search.see(entry.place(), entry.millis()));
        search.see(outline.lastIndex(), Math.max(millis, segment.millis()) + LATE_MILLIS);
        TimeLookupResult lookup = search.result();
        hasTakenEarliest |= lookup.verdict() == Verdict.EARLIEST;
        return candidates(lookup).stream()
                .map(point -> Objects.requireNonNull(point.last()).place())
                .toList();
    }

    private ArchiveContents.Outline withLateEntries(ArchiveContents.Outline earlier, ArchiveContents.Outline outline) {
        List<Stamped> entries = earlier.entries();
        long late = Lists.reverse(entries).stream()
                .takeWhile(entry -> entry.millis() > millis && entry.millis() <= millis + LATE_MILLIS)
                .count();
        int kept = entries.size() - (int) late;
        return new ArchiveContents.Outline(
                kept == 0 ? earlier.afterIndex() : entries.get(kept - 1).place(),
                Stream.concat(entries.stream().skip(kept), outline.entries().stream())
                        .toList());
    }

    private ArchiveContents.Outline outline(ObjectName segment, ArchiveContents contents) throws IOException {
        try {
            return contents.outline(segment);
        } catch (DamagedObjectException damage) {
            throw new IOException(damage.getMessage()
                    + branch.segment(segment.number() - 1)
                            .map(good -> "; the last good time before it is " + good.inWords())
                            .orElse(""));
        }
    }

    /** Returns empty if no base leads to the point. */
    Optional<RestorePlan> planTo(Point point) {
        ObjectName segment = point.segment();
        return branch.until(
                        segment,
                        base -> base.millis() <= millis
                                || (base.number() < segment.number() && base.revision() <= segment.revision()))
                .map(range -> new RestorePlan(range, new RestorePlan.AtEntry(point.index(), millis)));
    }

    /** Tells the user which timestamps {@link #points} has ignored, and whether it chose among several matches. */
    void explain(Consumer<String> notes) {
        if (byNames.passedOver() != null) {
            notes.accept("a leader's clock was ahead, so times in the future, such as "
                    + TimestampFormat.of(byNames.passedOver().millis()) + ", were ignored");
        }
        if (hasTakenEarliest || byNames.verdict() == Verdict.EARLIEST) {
            notes.accept(
                    "two leaders' clocks differed a little, so several states match that time. The earliest one is used");
        }
    }
}
