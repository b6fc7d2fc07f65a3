package io.lockstep.node.state.mvcc;

import io.lockstep.node.base.position.TimeLookupResult;
import io.lockstep.node.base.position.TimeLookupResult.Stamped;
import io.lockstep.node.base.position.TimeLookupResult.Verdict;
import io.lockstep.node.base.position.TimeToLogPosition;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.proto.history.RevisionAtRequest;
import io.lockstep.proto.history.RevisionAtResponse;
import io.lockstep.proto.history.RevisionAtResponse.Candidate;
import io.lockstep.proto.site.Timeline;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** Finds the revision that a view had at a given time, by running {@link TimeToLogPosition} on its history's stamps. */
final class RevisionAtTimeSearch {
    private static final long EMPTY_STORE = RevisionBounds.NEW_STORE.current();

    private final RowReader reader;
    private final RevisionBounds revisions;
    private final List<Timeline> timelines;

    RevisionAtTimeSearch(RowReader reader, RevisionBounds revisions, List<Timeline> timelines) {
        this.reader = reader;
        this.revisions = revisions;
        this.timelines = timelines;
    }

    RevisionAtResponse.Builder find(RevisionAtRequest request, ClockRegressionIndex.Regressions regressions) {
        TimeToLogPosition search = new TimeToLogPosition(request.getTimeMillis(), request.getNowMillis());
        long oldest = Math.max(EMPTY_STORE, revisions.compact());
        long first = Math.min(Math.max(oldest, regressions.unlistedTo()), revisions.current()) + 1;
        long listed = first;
        LongStream.iterate(oldest, revision -> revision < listed, revisions::next)
                .forEach(revision -> search.see(revision, millisOf(revision)));
        for (long next : intervalStarts(regressions).subSet(first, false, revisions.current() + 1, true)) {
            search.seeRising(revisions.next(first - 1), next - 1, this::millisOf);
            first = next;
        }
        return response(search.result());
    }

    /**
     * The list of regressions covers only stamps, and not the start times of timelines, so those start intervals too,
     * and so do gaps. The last start is the end of the history.
     */
    private NavigableSet<Long> intervalStarts(ClockRegressionIndex.Regressions regressions) {
        NavigableSet<Long> starts = new TreeSet<>(regressions.revisions());
        timelines.forEach(timeline -> starts.add(timeline.getFirstRevision()));
        revisions.gaps().forEach(gap -> starts.addAll(List.of(gap.after() + 1, gap.to() + 1)));
        starts.add(revisions.current() + 1);
        return starts;
    }

    /**
     * Two kinds of revision have no stamp: the one that a restore or a promotion has skipped to, and the last one of
     * older data. The store had such a revision when the next timeline began, so that time is used, unless further
     * revisions without stamps follow.
     */
    private long millisOf(long revision) {
        long stamp = ClockRegressionIndex.millisOf(reader, revision);
        if (stamp != 0 || revision == EMPTY_STORE) {
            return stamp;
        }
        return timelines.stream()
                .filter(timeline -> timeline.getFirstRevision() == revision + 1)
                .filter(timeline ->
                        revision == revisions.current() || ClockRegressionIndex.millisOf(reader, revision + 1) != 0)
                .mapToLong(Timeline::getStartedMillis)
                .filter(millis -> millis > 0)
                .min()
                .orElse(0);
    }

    private static RevisionAtResponse.Builder response(TimeLookupResult lookup) {
        RevisionAtResponse.Builder response = RevisionAtResponse.newBuilder();
        if (lookup.passedOver() != null) {
            response.setPassedOverMillis(lookup.passedOver().millis());
        }
        if (lookup.verdict() == Verdict.AMBIGUOUS) {
            lookup.candidates().forEach(each -> response.addCandidates(candidate(each)));
            return response;
        }
        Candidate found = candidate(lookup.first());
        // A revision without a stamp may have come later.
        boolean isKnown = found.getMillis() != 0 || found.getRevision() == EMPTY_STORE;
        return response.setRevision(isKnown ? found.getRevision() : 0)
                .setNextMillis(found.getNextMillis())
                .setEarliest(lookup.verdict() == Verdict.EARLIEST);
    }

    private static Candidate candidate(TimeLookupResult.Candidate point) {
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
