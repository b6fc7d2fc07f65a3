package io.lockstep.node.archive.read;

import com.google.common.collect.Lists;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.plan.RestorePlan;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Executes restore plans, and checks that each reaches its position. */
record RestorePlanExecutor(ArchiveReader archive, Path parent, ReadProgressListener listener) {
    /**
     * Returns empty if all bases are beyond the position.
     *
     * @throws DamagedObjectException if the oldest base is needed, and damaged
     */
    Optional<ReplayedState> execute(RestorePlan plan) throws IOException {
        Optional<ReplayedState> whole = replay(plan, Long.MAX_VALUE);
        if (whole.isEmpty() || isReached(plan, whole.get())) {
            return whole;
        }
        long index = whole.get().index();
        long revision = whole.get().revision();
        whole.get().close();
        if (!(plan.stop() instanceof RestorePlan.AtRevision stop)) {
            throw new IOException("its replay ends at revision " + revision + ", short of "
                    + plan.range().last() + ": run \"kv archive verify\"");
        }
        if (revision > stop.revision()) { // one entry has made several revisions, and only a replay shows which
            ReplayedState split = replay(plan, index).orElseThrow();
            if (isReached(plan, split)) {
                return Optional.of(split);
            }
            revision = split.revision();
            split.close();
        }
        throw new IOException("it has no state at revision " + stop.revision()
                + ", which was skipped, copied together with others, or not archived: name revision " + revision);
    }

    private static boolean isReached(RestorePlan plan, ReplayedState replay) {
        if (plan.stop() instanceof RestorePlan.AtRevision stop) {
            return replay.revision() == stop.revision();
        }
        return plan.stop() instanceof RestorePlan.AtEntry stop
                ? replay.index() >= stop.index()
                : replay.hasAllOfLastSegment();
    }

    private Optional<ReplayedState> replay(RestorePlan plan, long splitIndex) throws IOException {
        for (ObjectName base : Lists.reverse(plan.range().bases())) {
            ReplayedState replay;
            try {
                replay = ReplayedState.of(base, archive.archiveStore, parent, listener);
            } catch (DamagedObjectException damage) {
                if (base.equals(plan.range().first())) {
                    throw damage;
                }
                listener.warning(damage.getMessage() + ", so an older base is used");
                continue;
            }
            try {
                if (plan.canStartAt(base, replay.index())) {
                    apply(plan, base, replay, splitIndex);
                    return Optional.of(replay);
                }
            } catch (IOException | RuntimeException e) {
                replay.close();
                throw e;
            }
            replay.close();
        }
        return Optional.empty();
    }

    private void apply(RestorePlan plan, ObjectName base, ReplayedState replay, long splitIndex) throws IOException {
        List<ObjectName> segments = plan.range().segmentsFrom(base);
        long total = archive.catalog().bytes(segments.stream());
        long done = 0;
        ObjectName good = base;
        try (ObjectPrefetcher prefetcher = new ObjectPrefetcher(archive.archiveStore, segments)) {
            for (ObjectName name : segments) {
                listener.progress("replaying the log", done, total);
                if (!replay.apply(name, prefetcher.segment(name), limit(plan, name, splitIndex))) {
                    return;
                }
                done += archive.catalog().bytes(Stream.of(name));
                good = name.number() > base.number() && replay.isAtEndOfSegment() ? name : good;
            }
        } catch (DamagedObjectException damage) {
            throw new IOException(damage.getMessage() + "; the last good time before it is " + good.inWords());
        }
    }

    /**
     * Checking the revision after each entry is slow, so only the segments that may reach the revision get that limit.
     */
    private static ReplayedState.Limit limit(RestorePlan plan, ObjectName segment, long splitIndex) {
        if (plan.stop() instanceof RestorePlan.AtEntry stop) {
            return new ReplayedState.Limit(stop.index(), Long.MAX_VALUE, splitIndex);
        }
        List<ObjectName> all = plan.range().segments();
        return plan.stop() instanceof RestorePlan.AtRevision stop
                        && segment.number() > stop.afterNumber()
                        && segment.revision()
                                >= all.get(Math.max(0, all.size() - 2)).revision()
                ? new ReplayedState.Limit(Long.MAX_VALUE, stop.revision(), splitIndex)
                : ReplayedState.Limit.NONE;
    }
}
