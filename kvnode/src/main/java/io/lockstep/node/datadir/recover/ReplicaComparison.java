package io.lockstep.node.datadir.recover;

import io.lockstep.proto.backup.CopyReport;
import io.lockstep.proto.backup.CopyReport.Kind;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.HistoryComparison;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.Comparator;
import java.util.List;

/**
 * Decides whether one copy of a cluster's data contains another. It extends {@link HistoryComparison} to copies that hold a Raft
 * log. Pure.
 *
 * <p><b>Problem.</b> A partitioned leader keeps appending writes that nobody acknowledges, while the others elect a new
 * leader and acknowledge fewer. That looks like a fork, but only one side counts. A disk that was rolled back or wiped
 * gives a true fork, and may have the higher term.
 *
 * <p><b>Rule.</b> Two copies of one log are ranked as in an election: by the term of the last entry, and then by
 * length. The later copy contains the other only if it has everything that the other knows to be committed.
 */
final class ReplicaComparison {
    private static final Comparator<CopyReport> LATER = Comparator.comparingLong(CopyReport::getTerm)
            .thenComparingLong(CopyReport::getIndex)
            .thenComparingLong(CopyReport::getRevision);

    private ReplicaComparison() {}

    static HistoryComparison compare(CopyReport one, CopyReport other) {
        return LATER.compare(one, other) < 0 ? ordered(other, one).reversed() : ordered(one, other);
    }

    private static HistoryComparison ordered(CopyReport later, CopyReport earlier) {
        if (later.equals(earlier) || (isOneLog(later, earlier) && hasCommitted(later, earlier))) {
            return LATER.compare(later, earlier) == 0 ? HistoryComparison.EQUAL : HistoryComparison.CONTAINS;
        }
        // A standby has its source's keys, but is another site. And members of two logs can't stand in for each other.
        boolean isOneSite = later.getClusterId() == earlier.getClusterId() || isRestoredFromOther(later, earlier);
        return isOneSite && !areDirectories(later, earlier)
                ? HistoryComparison.of(later.getHistory(), earlier.getHistory())
                : HistoryComparison.FORKED;
    }

    private static boolean isRestoredFromOther(CopyReport one, CopyReport other) {
        return HistoryComparison.forkTimeline(one.getHistory(), other.getHistory())
                .or(() -> HistoryComparison.forkTimeline(other.getHistory(), one.getHistory()))
                .filter(next -> next.getCause() == Timeline.Cause.RESTORE)
                .isPresent();
    }

    private static boolean isOneLog(CopyReport later, CopyReport earlier) {
        boolean hasOtherDisks = earlier.getFoundingNoncesMap().entrySet().stream()
                .anyMatch(disk -> later.getFoundingNoncesOrDefault(disk.getKey(), disk.getValue()) != disk.getValue());
        // Within one term, a log is a prefix of every longer one.
        boolean isNoPrefix = earlier.getTerm() == later.getTerm()
                && earlier.getTerm() > 0
                && (earlier.getRevision() > later.getRevision()
                        || (earlier.getIndex() == later.getIndex() && earlier.getRevision() != later.getRevision()));
        return later.getClusterId() == earlier.getClusterId()
                && !hasOtherDisks
                && !isNoPrefix
                && knows(later, earlier)
                && knows(earlier, later);
    }

    private static boolean knows(CopyReport one, CopyReport other) {
        return other.getMemberId() == 0
                || one.getMembersList().stream().anyMatch(member -> member.getId() == other.getMemberId());
    }

    /**
     * Without timelines, only two directories can show that they belong to one installation, by their disks' nonces and
     * their boot ids.
     */
    private static boolean hasCommitted(CopyReport later, CopyReport earlier) {
        HistoryComparison comparison = HistoryComparison.of(later.getHistory(), committed(earlier));
        if (comparison != HistoryComparison.UNKNOWN) {
            return comparison.hasAll();
        }
        List<Timeline> timelines = earlier.getHistory().getTimelinesList();
        return areDirectories(later, earlier)
                || (timelines.isEmpty() && earlier.getRevision() <= TimelineLists.EMPTY)
                || TimelineLists.lastShared(timelines, later.getHistory().getTimelinesList()) >= 0;
    }

    /** Whether the second copy proves that the first one lacks an acknowledged write. */
    static boolean lacksCommitted(CopyReport one, CopyReport other) {
        History committed = committed(other);
        HistoryComparison comparison = HistoryComparison.of(one.getHistory(), committed);
        return committed.getRevision() > TimelineLists.EMPTY
                && comparison != HistoryComparison.UNKNOWN
                && !comparison.hasAll();
    }

    /** A restored state has skipped revisions, but they belong to no timeline until its first leader has named one. */
    private static History committed(CopyReport copy) {
        History known = copy.hasCommitted() ? copy.getCommitted() : copy.getHistory();
        return TimelineLists.awaitsId(known.getTimelinesList())
                ? known.toBuilder()
                        .setRevision(known.getTimelines(known.getTimelinesCount() - 1)
                                .getParentRevision())
                        .build()
                : known;
    }

    private static boolean areDirectories(CopyReport one, CopyReport other) {
        return one.getKind() != Kind.BACKUP && other.getKind() != Kind.BACKUP;
    }
}
