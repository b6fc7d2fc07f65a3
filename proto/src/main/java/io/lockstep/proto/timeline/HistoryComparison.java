package io.lockstep.proto.timeline;

import io.lockstep.proto.site.History;
import io.lockstep.proto.site.Timeline;
import java.util.Optional;

/**
 * The result of comparing the histories of two copies of a store. Code that chooses among data directories, backups or
 * the branches of an archive checks this first, because terms, revisions and times can only rank copies of one history.
 */
public enum HistoryComparison {
    EQUAL,
    /** The first copy has every change of the second, and more. */
    CONTAINS,
    /** The second copy has every change of the first, and more. */
    IS_CONTAINED,
    /** The histories have diverged, or belong to two installations. Neither copy is the newer one. */
    FORKED,
    /** One has no timelines: it is from etcd, from a release before 0.3.0, or from a cluster's first moments. */
    UNKNOWN;

    /** Unlike {@link SiteHistoryRelation}, this counts an empty store of another installation as a fork, since it may have users. */
    public static HistoryComparison of(History one, History other) {
        if (TimelineLists.lastShared(one.getTimelinesList(), other.getTimelinesList()) < 0) {
            return one.getTimelinesCount() > 0 && other.getTimelinesCount() > 0 ? FORKED : UNKNOWN;
        }
        if (one.getRevision() < other.getRevision()) {
            return of(/* one= */ other, /* other= */ one).reversed();
        }
        if (SiteHistoryRelation.of(other, one).kind() != SiteHistoryRelation.Kind.BEHIND) {
            return FORKED;
        }
        return one.getRevision() == other.getRevision() ? EQUAL : CONTAINS;
    }

    /** Returns the timeline with which the first copy branched off from the newest one that both have. */
    public static Optional<Timeline> forkTimeline(History one, History other) {
        int shared = TimelineLists.lastShared(one.getTimelinesList(), other.getTimelinesList());
        return shared < 0
                ? Optional.empty()
                : one.getTimelinesList().stream().skip(shared + 1L).findFirst();
    }

    /** Whether the first copy is known to have every change of the second. */
    public boolean hasAll() {
        return this == EQUAL || this == CONTAINS;
    }

    /** Returns how the second copy relates to the first. */
    public HistoryComparison reversed() {
        return this == CONTAINS ? IS_CONTAINED : this == IS_CONTAINED ? CONTAINS : this;
    }
}
