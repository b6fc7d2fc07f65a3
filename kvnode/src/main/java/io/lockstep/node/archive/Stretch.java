package io.lockstep.node.archive;

import java.util.List;
import java.util.function.Predicate;

/**
 * A part of a log in which every point can be restored: complete bases, and the contiguous segments from the first base
 * on.
 *
 * @param bases oldest first, and at least one
 * @param segments oldest first; empty for a base without segments
 */
public record Stretch(List<Name> bases, List<Name> segments) {
    public static Stretch of(Name base) {
        return new Stretch(List.of(base), List.of());
    }

    public Name first() {
        return bases.get(0);
    }

    public Name newestBase() {
        return bases.get(bases.size() - 1);
    }

    public Name last() {
        return segments.isEmpty() ? newestBase() : segments.get(segments.size() - 1);
    }

    /** Returns the part that begins at the last base that is early enough, or the whole range if none is. */
    public Stretch from(Predicate<Name> isEarly) {
        Name base = bases.stream().filter(isEarly).reduce(first(), (earlier, later) -> later);
        return new Stretch(bases.subList(bases.indexOf(base), bases.size()), segmentsFrom(base));
    }

    public List<Name> segmentsFrom(Name base) {
        return segments.subList((int) (base.number() - first().number()), segments.size());
    }

    /** Returns the newest time that can be restored. */
    public long endMillis() {
        return last().millis();
    }
}
