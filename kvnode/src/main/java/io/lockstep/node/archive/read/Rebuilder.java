package io.lockstep.node.archive.read;

import com.google.common.collect.Lists;
import io.lockstep.node.archive.Name;
import io.lockstep.node.archive.plan.Plan;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.datadir.backup.ReadListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Executes restore plans, and checks that each reaches its position. */
record Rebuilder(Archive archive, Path parent, ReadListener listener) {
    /**
     * Returns empty if all bases are beyond the position.
     *
     * @throws DamagedObjectException if the oldest base is needed, and damaged
     */
    Optional<Replay> follow(Plan plan) throws IOException {
        Optional<Replay> whole = replay(plan, Long.MAX_VALUE);
        if (whole.isEmpty() || isReached(plan, whole.get())) {
            return whole;
        }
        long index = whole.get().index();
        long revision = whole.get().revision();
        whole.get().close();
        if (!(plan.stop() instanceof Plan.AtRevision stop)) {
            throw new IOException("its replay ends at revision " + revision + ", short of "
                    + plan.way().last() + ": run \"kv archive verify\"");
        }
        if (revision > stop.revision()) { // one entry has made several revisions, and only a replay shows which
            Replay split = replay(plan, index).orElseThrow();
            if (isReached(plan, split)) {
                return Optional.of(split);
            }
            revision = split.revision();
            split.close();
        }
        throw new IOException("it has no state at revision " + stop.revision()
                + ", which was skipped, copied together with others, or not archived: name revision " + revision);
    }

    private static boolean isReached(Plan plan, Replay replay) {
        if (plan.stop() instanceof Plan.AtRevision stop) {
            return replay.revision() == stop.revision();
        }
        return plan.stop() instanceof Plan.AtEntry stop ? replay.index() >= stop.index() : replay.hasAllOfLastSegment();
    }

    private Optional<Replay> replay(Plan plan, long splitIndex) throws IOException {
        for (Name base : Lists.reverse(plan.way().bases())) {
            Replay replay;
            try {
                replay = Replay.of(base, archive.vault, parent, listener);
            } catch (DamagedObjectException damage) {
                if (base.equals(plan.way().first())) {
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

    private void apply(Plan plan, Name base, Replay replay, long splitIndex) throws IOException {
        List<Name> segments = plan.way().segmentsFrom(base);
        long total = archive.catalog().bytes(segments.stream());
        long done = 0;
        Name good = base;
        try (Downloads downloads = new Downloads(archive.vault, segments)) {
            for (Name name : segments) {
                listener.progress("replaying the log", done, total);
                if (!replay.apply(name, downloads.segment(name), limit(plan, name, splitIndex))) {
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
    private static Replay.Limit limit(Plan plan, Name segment, long splitIndex) {
        if (plan.stop() instanceof Plan.AtEntry stop) {
            return new Replay.Limit(stop.index(), Long.MAX_VALUE, splitIndex);
        }
        List<Name> all = plan.way().segments();
        return plan.stop() instanceof Plan.AtRevision stop
                        && segment.number() > stop.afterNumber()
                        && segment.revision()
                                >= all.get(Math.max(0, all.size() - 2)).revision()
                ? new Replay.Limit(Long.MAX_VALUE, stop.revision(), splitIndex)
                : Replay.Limit.NONE;
    }
}
