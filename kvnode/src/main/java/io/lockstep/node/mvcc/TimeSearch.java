package io.lockstep.node.mvcc;

import io.lockstep.node.storage.Cursor;
import io.lockstep.node.storage.Family;
import io.lockstep.node.storage.Reader;
import io.lockstep.proto.history.RevisionAtResponse;
import io.lockstep.proto.site.Timeline;
import java.util.List;

/**
 * Finds the revision that the store had at a time, by bisecting the stamps in the history.
 *
 * <p>The result is a revision that is stamped no later than the time, and whose successor is stamped later. If a leader's
 * clock was behind its predecessor's, there may be several such revisions, and any of them is right within the error of
 * those clocks. A revision without a stamp counts as early, but is never the result: it may have come later.
 */
final class TimeSearch {
    private final Reader reader;
    private final Revisions revisions;
    private final List<Timeline> timelines;

    TimeSearch(Reader reader, Revisions revisions, List<Timeline> timelines) {
        this.reader = reader;
        this.revisions = revisions;
        this.timelines = timelines;
    }

    RevisionAtResponse.Builder find(long millis) {
        long oldest = Math.max(Revisions.NEW_STORE.current(), revisions.compact());
        long early = oldest - 1;
        long late = revisions.current() + 1;
        while (late - early > 1) {
            long middle = early + (late - early) / 2;
            if (millisOf(middle) <= millis) {
                early = middle;
            } else {
                late = middle;
            }
        }
        boolean isKnown = early >= oldest && (early == Revisions.NEW_STORE.current() || millisOf(early) != 0);
        return RevisionAtResponse.newBuilder()
                .setRevision(isKnown ? early : 0)
                .setNextMillis(late > revisions.current() ? 0 : millisOf(late));
    }

    /** A revision that a restore or a promotion has skipped to has no changes, but its timeline has a start. */
    private long millisOf(long revision) {
        try (Cursor rows =
                reader.cursor(Family.HISTORY, Change.firstKeyOf(revision), Change.firstKeyOf(revision + 1))) {
            if (rows.valid()) {
                return Change.stampIn(rows.valueHead(Change.HEAD_BYTES)).millis();
            }
        }
        return timelines.stream()
                .filter(timeline ->
                        timeline.getFirstRevision() == revision + 1 && timeline.getParentRevision() < revision)
                .mapToLong(Timeline::getStartedMillis)
                .findAny()
                .orElse(0);
    }
}
