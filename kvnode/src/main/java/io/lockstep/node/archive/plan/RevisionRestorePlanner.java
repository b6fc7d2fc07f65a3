package io.lockstep.node.archive.plan;

import io.lockstep.node.archive.LogBranch;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.RestorableRange;
import io.lockstep.node.archive.plan.PlanRefusedException.Why;
import io.lockstep.proto.site.History;
import io.lockstep.proto.timeline.SiteHistoryRelation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plans the restore of the first state that had a revision. */
record RevisionRestorePlanner(DistinctBranches branches, ArchiveContents contents) {
    record Hit(LogBranch branch, RestorePlan plan) implements DistinctBranches.Match {
        @Override
        public List<ObjectName> objects() {
            return List.of(plan.range().last());
        }
    }

    RestorePlan plan(RestoreTarget revision, String run) throws IOException {
        List<Hit> all = new ArrayList<>();
        for (LogBranch branch : branches.all()) {
            all.addAll(hits(branch, revision.value()));
        }
        List<Hit> found = DistinctBranches.ofRun(run, revision, all);
        if (found.isEmpty()) {
            throw branches.notRestorable(revision, Why.NOT_ARCHIVED);
        }
        for (Hit other : found) {
            if (!other.objects().equals(found.get(0).objects())
                    && !agree(found.get(0).branch(), other.branch(), revision.value())) {
                throw DistinctBranches.severalHistories(revision, found);
            }
        }
        return found.get(0).plan();
    }

    private boolean agree(LogBranch one, LogBranch other, long revision) throws IOException {
        Optional<History> mine = contents.history(one);
        Optional<History> theirs = contents.history(other);
        return !one.equals(other)
                && mine.isPresent()
                && theirs.isPresent()
                && SiteHistoryRelation.of(mine.get(), theirs.get()).sharedRevision() >= revision;
    }

    List<Hit> hits(LogBranch branch, long revision) throws IOException {
        List<Hit> hits = new ArrayList<>();
        long previous = 0;
        long fallNumber = 0;
        for (ObjectName segment : branch.segments()) {
            fallNumber = segment.revision() < previous ? segment.number() : fallNumber;
            if (previous < revision
                    ? revision <= segment.revision()
                    : previous > revision && revision == segment.revision()) {
                hit(branch, segment, new RestorePlan.AtRevision(revision, fallNumber))
                        .ifPresent(hits::add);
            }
            previous = segment.revision();
        }
        if (hits.isEmpty()) {
            branch.bases().stream()
                    .filter(base -> base.revision() == revision)
                    .findFirst()
                    .ifPresent(base -> hits.add(new Hit(branch, RestorePlan.toEndOf(RestorableRange.of(base)))));
        }
        if (hits.isEmpty() && previous < revision && hidesRevision(branch, revision)) {
            hit(branch, branch.tip(), new RestorePlan.AtRevision(revision, fallNumber))
                    .ifPresent(hits::add);
        }
        return hits;
    }

    /**
     * Whether the last segment has the revision although its name does not show it. A segment that was cut at its size
     * limit is named with its predecessor's revision.
     */
    private boolean hidesRevision(LogBranch branch, long revision) throws IOException {
        ObjectName tip = branch.tip();
        return branch.segment(tip.number() - 1)
                        .filter(before -> before.revision() == tip.revision())
                        .isPresent()
                && contents.history(branch)
                        .filter(end -> end.getRevision() >= revision)
                        .isPresent();
    }

    private static Optional<Hit> hit(LogBranch branch, ObjectName segment, RestorePlan.AtRevision stop) {
        return branch.until(segment, base -> base.revision() <= stop.revision() || base.number() < stop.afterNumber())
                .map(range -> new Hit(branch, new RestorePlan(range, stop)));
    }
}
