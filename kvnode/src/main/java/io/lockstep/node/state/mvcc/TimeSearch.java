package io.lockstep.node.state.mvcc;

import io.lockstep.node.base.position.Placement;
import io.lockstep.node.base.position.Placement.Stamped;
import io.lockstep.node.base.position.Placement.Verdict;
import io.lockstep.node.base.position.TimeToPosition;
import io.lockstep.node.state.storage.Reader;
import io.lockstep.proto.history.RevisionAtRequest;
import io.lockstep.proto.history.RevisionAtResponse;
import io.lockstep.proto.history.RevisionAtResponse.Candidate;
import io.lockstep.proto.site.Timeline;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** Finds the revision that a view had at a given time, by running {@link TimeToPosition} on its history's stamps. */
final class TimeSearch {
    private static final long EMPTY_STORE = Revisions.NEW_STORE.current();

    private final Reader reader;
    private final Revisions revisions;
    private final List<Timeline> timelines;

    TimeSearch(Reader reader, Revisions revisions, List<Timeline> timelines) {
        this.reader = reader;
        this.revisions = revisions;
        this.timelines = timelines;
    }

    RevisionAtResponse.Builder find(RevisionAtRequest request, StampOrder.Falls falls) {
        TimeToPosition search = new TimeToPosition(request.getTimeMillis(), request.getNowMillis());
        long oldest = Math.max(EMPTY_STORE, revisions.compact());
        long first = Math.min(Math.max(oldest, falls.unlistedTo()), revisions.current()) + 1;
        LongStream.range(oldest, first).forEach(revision -> search.see(revision, millisOf(revision)));
        for (long next : stretchStarts(falls).subSet(first, false, revisions.current() + 1, true)) {
            search.seeRising(first, next - 1, this::millisOf);
            first = next;
        }
        return response(search.result());
    }

    /**
     * The list of regressions covers only stamps, and not the start times of timelines, so those start intervals too.
     * The last start is the end of the history.
     */
    private NavigableSet<Long> stretchStarts(StampOrder.Falls falls) {
        NavigableSet<Long> starts = new TreeSet<>(falls.revisions());
        timelines.forEach(timeline -> starts.add(timeline.getFirstRevision()));
        starts.add(revisions.current() + 1);
        return starts;
    }

    /**
     * Two kinds of revision have no stamp: the one that a restore or a promotion has skipped to, and the last one of
     * older data. The store had such a revision when the next timeline began, so that time is used, unless further
     * revisions without stamps follow.
     */
    private long millisOf(long revision) {
        long stamp = StampOrder.millisOf(reader, revision);
        if (stamp != 0 || revision == EMPTY_STORE) {
            return stamp;
        }
        return timelines.stream()
                .filter(timeline -> timeline.getFirstRevision() == revision + 1)
                .filter(timeline -> revision == revisions.current() || StampOrder.millisOf(reader, revision + 1) != 0)
                .mapToLong(Timeline::getStartedMillis)
                .filter(millis -> millis != 0)
                .min()
                .orElse(0);
    }

    private static RevisionAtResponse.Builder response(Placement placement) {
        RevisionAtResponse.Builder response = RevisionAtResponse.newBuilder();
        if (placement.passedOver() != null) {
            response.setPassedOverMillis(placement.passedOver().millis());
        }
        if (placement.verdict() == Verdict.AMBIGUOUS) {
            placement.candidates().forEach(each -> response.addCandidates(candidate(each)));
            return response;
        }
        Candidate found = candidate(placement.first());
        // A revision without a stamp may have come later.
        boolean isKnown = found.getMillis() != 0 || found.getRevision() == EMPTY_STORE;
        return response.setRevision(isKnown ? found.getRevision() : 0)
                .setNextMillis(found.getNextMillis())
                .setEarliest(placement.verdict() == Verdict.EARLIEST);
    }

    private static Candidate candidate(Placement.Candidate point) {
        Stamped last = point.last();
        Stamped next = point.next();
        return Candidate.newBuilder()
                .setRevision(last == null ? 0 : last.place())
                .setMillis(last == null ? 0 : last.millis())
                .setNextRevision(next == null ? 0 : next.place())
                .setNextMillis(next == null ? 0 : next.millis())
                .build();
    }
}
