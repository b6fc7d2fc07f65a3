package io.lockstep.node.archive;

import com.google.common.collect.Lists;
import io.lockstep.node.archive.plan.Contents;
import io.lockstep.node.archive.plan.Plan;
import io.lockstep.node.base.position.Placement;
import io.lockstep.proto.site.History;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The objects of a modelled archive. Each entry makes one revision, and knows its true time. */
final class ModelStore implements Contents {
    final Names names = new Names();
    final Map<Name, Stored> objects = new HashMap<>();

    /** An entry, and so also the state after it. Its id tells it from one of another history. */
    record Write(int id, long index, long revision, long trueMillis, long stamp) {}

    /** @param log a base's last entry; or a segment's entries, after the one that it continues */
    record Stored(List<Write> log, History history, RetentionClock clock, long trueMillis) {
        Write last() {
            return log.get(log.size() - 1);
        }
    }

    Name put(Name name, Stored object) {
        objects.put(name, object);
        return names.add(name);
    }

    /** Does what a restore does. */
    Optional<Write> follow(Plan plan) {
        return Lists.reverse(plan.way().bases()).stream()
                .filter(base -> plan.canStartAt(base, objects.get(base).last().index()))
                .findFirst()
                .map(base -> replay(plan, base));
    }

    private Write replay(Plan plan, Name base) {
        Write state = objects.get(base).last();
        for (Name segment : plan.way().segmentsFrom(base)) {
            List<Write> log = objects.get(segment).log();
            if (!log.contains(state)) {
                throw new AssertionError("A1: " + segment + " does not continue " + state);
            }
            for (Write next : log.subList(log.indexOf(state), log.size())) {
                if ((plan.stop() instanceof Plan.AtEntry entry && next.index() > entry.index())
                        || (plan.stop() instanceof Plan.AtRevision stop && state.revision() >= stop.revision())) {
                    return state;
                }
                state = next;
            }
        }
        return state;
    }

    @Override
    public Outline outline(Name segment) {
        List<Write> log = objects.get(segment).log();
        return new Outline(
                log.get(0).index(),
                Lists.transform(
                        log.subList(1, log.size()), write -> new Placement.Stamped(write.index(), write.stamp())));
    }

    @Override
    public boolean hasEndOf(Name segment, Name other) {
        return objects.get(segment).log().contains(objects.get(other).last());
    }

    @Override
    public Optional<String> change(Name segment, long index) {
        return Optional.empty();
    }

    @Override
    public Optional<History> history(Branch branch) {
        return Optional.of(objects.get(branch.end()).history());
    }

    @Override
    public Optional<Reached> reach(Plan plan) {
        return follow(plan).map(write -> new Reached(write.index(), write.revision()));
    }
}
