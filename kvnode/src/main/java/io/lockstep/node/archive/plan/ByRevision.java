package io.lockstep.node.archive.plan;

import io.lockstep.node.archive.Branch;
import io.lockstep.node.archive.Name;
import io.lockstep.node.archive.Stretch;
import io.lockstep.node.archive.plan.PlanRefusedException.Why;
import io.lockstep.proto.site.History;
import io.lockstep.proto.timeline.Relation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Plans the restore of the first state that had a revision. */
record ByRevision(Branches branches, Contents contents) {
    record Hit(Branch branch, Plan plan) implements Branches.Find {
        @Override
        public List<Name> objects() {
            return List.of(plan.way().last());
        }
    }

    Plan plan(Moment revision, String run) throws IOException {
        List<Hit> all = new ArrayList<>();
        for (Branch branch : branches.all()) {
            all.addAll(hits(branch, revision.value()));
        }
        List<Hit> found = Branches.ofRun(run, revision, all);
        if (found.isEmpty()) {
            throw branches.lacks(revision, Why.NOT_ARCHIVED);
        }
        for (Hit other : found) {
            if (!other.objects().equals(found.get(0).objects())
                    && !agree(found.get(0).branch(), other.branch(), revision.value())) {
                throw Branches.several(revision, found);
            }
        }
        return found.get(0).plan();
    }

    private boolean agree(Branch one, Branch other, long revision) throws IOException {
        Optional<History> mine = contents.history(one);
        Optional<History> theirs = contents.history(other);
        return !one.equals(other)
                && mine.isPresent()
                && theirs.isPresent()
                && Relation.of(mine.get(), theirs.get()).sharedRevision() >= revision;
    }

    List<Hit> hits(Branch branch, long revision) throws IOException {
        List<Hit> hits = new ArrayList<>();
        long previous = 0;
        long fallNumber = 0;
        for (Name segment : branch.segments()) {
            fallNumber = segment.revision() < previous ? segment.number() : fallNumber;
            if (previous < revision
                    ? revision <= segment.revision()
                    : previous > revision && revision == segment.revision()) {
                hit(branch, segment, new Plan.AtRevision(revision, fallNumber)).ifPresent(hits::add);
            }
            previous = segment.revision();
        }
        if (hits.isEmpty()) {
            branch.bases().stream()
                    .filter(base -> base.revision() == revision)
                    .findFirst()
                    .ifPresent(base -> hits.add(new Hit(branch, Plan.toEndOf(Stretch.of(base)))));
        }
        if (hits.isEmpty() && previous < revision && hidesRevision(branch, revision)) {
            hit(branch, branch.tip(), new Plan.AtRevision(revision, fallNumber)).ifPresent(hits::add);
        }
        return hits;
    }

    /**
     * Whether the last segment has the revision although its name does not show it. A segment that was cut at its size
     * limit is named with its predecessor's revision.
     */
    private boolean hidesRevision(Branch branch, long revision) throws IOException {
        Name tip = branch.tip();
        return branch.segment(tip.number() - 1)
                        .filter(before -> before.revision() == tip.revision())
                        .isPresent()
                && contents.history(branch)
                        .filter(end -> end.getRevision() >= revision)
                        .isPresent();
    }

    private static Optional<Hit> hit(Branch branch, Name segment, Plan.AtRevision stop) {
        return branch.until(segment, base -> base.revision() <= stop.revision() || base.number() < stop.afterNumber())
                .map(way -> new Hit(branch, new Plan(way, stop)));
    }
}
