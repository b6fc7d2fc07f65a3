package io.lockstep.node.archive;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A contiguous sequence of segments of one log, and the complete bases on it. It may lack segments or bases, but not
 * both.
 */
public final class LogBranch {
    private final List<ObjectName> segments;
    private final List<ObjectName> bases;

    LogBranch(List<ObjectName> segments, List<ObjectName> bases) {
        this.segments = segments;
        this.bases = bases;
    }

    static LogBranch along(List<ObjectName> segments, List<ObjectName> allBases) {
        return new LogBranch(
                segments,
                allBases.stream()
                        .filter(new LogBranch(segments, List.of())::has)
                        .toList());
    }

    public List<ObjectName> segments() {
        return segments;
    }

    public List<ObjectName> bases() {
        return bases;
    }

    public ObjectName first() {
        return segments.isEmpty() ? bases.get(0) : segments.get(0);
    }

    /** Returns the last segment, or the base if there is none. */
    public ObjectName tip() {
        return segments.isEmpty() ? bases.get(0) : segments.get(segments.size() - 1);
    }

    /** Returns the object with the newest state. A base may be ahead of all segments. */
    public ObjectName end() {
        return bases.stream().filter(this::isAhead).reduce(tip(), (earlier, later) -> later);
    }

    private boolean isAhead(ObjectName base) {
        ObjectName tip = tip();
        return segments.isEmpty()
                || (base.millis() > tip.millis()
                        && (base.revision() > tip.revision() || base.number() == tip.number()));
    }

    /** Whether this segment, or the segment that this base belongs to, is on the branch. */
    public boolean has(ObjectName name) {
        return segment(name.number())
                .filter(own -> own.run().equals(name.run()))
                .isPresent();
    }

    public Optional<ObjectName> segment(long number) {
        long place = number - first().number();
        return place < 0 || place >= segments.size() ? Optional.empty() : Optional.of(segments.get((int) place));
    }

    public boolean sharesChainWith(LogBranch other) {
        return first().run().chain().equals(other.first().run().chain());
    }

    /** Returns the range from the usable bases up to a segment; empty if no such base precedes it (invariant A3). */
    public Optional<RestorableRange> until(ObjectName last, Predicate<ObjectName> isUsable) {
        List<ObjectName> earlier = bases.stream()
                .filter(base -> base.number() <= last.number())
                .filter(isUsable)
                .toList();
        return earlier.stream()
                .findFirst()
                .map(base -> new RestorableRange(earlier, between(base.number(), last.number())));
    }

    /** Returns the segments from one number to another, both included. */
    public List<ObjectName> between(long from, long to) {
        long first = first().number();
        return segments.isEmpty() || to < from
                ? List.of()
                : segments.subList((int) (from - first), (int) (to - first + 1));
    }

    /** Returns the ranges that can be restored. */
    public List<RestorableRange> restorableRanges() {
        return Stream.concat(
                        until(tip(), base -> !isAhead(base)).stream(),
                        bases.stream().filter(this::isAhead).map(RestorableRange::of))
                .toList();
    }
}
