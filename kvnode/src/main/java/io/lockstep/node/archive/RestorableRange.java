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
public record RestorableRange(List<ObjectName> bases, List<ObjectName> segments) {
    public static RestorableRange of(ObjectName base) {
        return new RestorableRange(List.of(base), List.of());
    }

    public ObjectName first() {
        return bases.get(0);
    }

    public ObjectName newestBase() {
        return bases.get(bases.size() - 1);
    }

    public ObjectName last() {
        return segments.isEmpty() ? newestBase() : segments.get(segments.size() - 1);
    }

    /** Returns the part that begins at the last base that is early enough, or the whole range if none is. */
    public RestorableRange from(Predicate<ObjectName> isEarly) {
        ObjectName base = bases.stream().filter(isEarly).reduce(first(), (earlier, later) -> later);
        return new RestorableRange(bases.subList(bases.indexOf(base), bases.size()), segmentsFrom(base));
    }

    public List<ObjectName> segmentsFrom(ObjectName base) {
        return segments.subList((int) (base.number() - first().number()), segments.size());
    }

    /** Returns the newest time that can be restored. */
    public long endMillis() {
        return last().millis();
    }
}
