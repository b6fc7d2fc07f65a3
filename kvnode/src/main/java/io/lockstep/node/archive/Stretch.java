package io.lockstep.node.archive;

import java.util.List;
import java.util.Optional;

/**
 * A span of time that can be restored throughout: whole bases, and the segments from the first of them on, without a hole.
 *
 * @param bases oldest first, and at least one
 * @param segments oldest first; empty for a base that stands alone
 */
public record Stretch(List<Name> bases, List<Name> segments) {
    public Name first() {
        return bases.get(0);
    }

    public Name newestBase() {
        return bases.get(bases.size() - 1);
    }

    public Name last() {
        return segments.isEmpty() ? newestBase() : segments.get(segments.size() - 1);
    }

    /** Returns the part that restores this time, or empty if there is none. */
    Optional<Stretch> until(long millis) {
        int end = 0;
        while (end < segments.size() && segments.get(end).millis() < millis) {
            end++;
        }
        if (end == segments.size()) {
            return Optional.of(this).filter(alone -> segments.isEmpty() && first().millis() == millis);
        }
        long last = segments.get(end).number();
        List<Name> earlier = bases.stream()
                .filter(base -> base.millis() <= millis && base.number() <= last)
                .toList();
        return earlier.isEmpty() ? Optional.empty() : Optional.of(new Stretch(earlier, segments.subList(0, end + 1)));
    }

    /** Returns the part that restores all times from this one on. */
    public Stretch from(long millis) {
        int first = (int) Math.max(
                0, bases.stream().filter(base -> base.millis() <= millis).count() - 1);
        return new Stretch(bases.subList(first, bases.size()), segmentsFrom(bases.get(first)));
    }

    public List<Name> segmentsFrom(Name base) {
        return segments.stream()
                .filter(segment -> segment.number() >= base.number())
                .toList();
    }

    /** Returns the newest time that can be restored. */
    public long endMillis() {
        return last().millis();
    }
}
