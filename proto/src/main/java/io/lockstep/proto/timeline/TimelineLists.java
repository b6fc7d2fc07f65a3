package io.lockstep.proto.timeline;

import io.lockstep.proto.site.Timeline;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Functions on lists of timelines. Each list has its oldest timeline first. */
public final class TimelineLists {
    /** The revision of a store that was never written to. */
    public static final long EMPTY = 1;

    private TimelineLists() {}

    /** Returns the id of the newest timeline; 0 if there is none, or if it has no id yet. */
    public static long newestId(List<Timeline> list) {
        return list.isEmpty() ? 0 : list.get(list.size() - 1).getId();
    }

    /** Whether the list ends with the timeline of a restore that has no id yet. */
    public static boolean awaitsId(List<Timeline> list) {
        return !list.isEmpty() && newestId(list) == 0;
    }

    /** Returns the position in {@code mine} of the newest timeline that both lists have, or -1 if there is none. */
    public static int lastShared(List<Timeline> mine, List<Timeline> theirs) {
        Set<Long> ids = theirs.stream().map(Timeline::getId).collect(Collectors.toSet());
        int position = mine.size() - 1;
        while (position >= 0
                && (mine.get(position).getId() == 0
                        || !ids.contains(mine.get(position).getId()))) {
            position--;
        }
        return position;
    }

    /** Whether one list records a detach from the source that the other list lacks. Both sites may then lead. */
    public static boolean areIndependent(List<Timeline> one, List<Timeline> other) {
        return isDetachedFrom(one, other) || isDetachedFrom(other, one);
    }

    private static boolean isDetachedFrom(List<Timeline> mine, List<Timeline> theirs) {
        return mine.stream()
                .skip(lastShared(mine, theirs) + 1L)
                .anyMatch(timeline -> timeline.getCause() == Timeline.Cause.DETACH);
    }

    /**
     * Returns the last revision that a store has from the timeline at the given position in its list. For position -1,
     * it returns the last revision from before the first timeline.
     */
    static long end(List<Timeline> list, int position, long revision) {
        return list.stream()
                .skip(position + 1L)
                .mapToLong(Timeline::getParentRevision)
                .reduce(revision, Math::min);
    }
}
