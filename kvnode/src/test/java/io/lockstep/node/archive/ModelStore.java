package io.lockstep.node.archive;

import com.google.common.collect.Lists;
import io.lockstep.node.archive.plan.ArchiveContents;
import io.lockstep.node.archive.plan.RestorePlan;
import io.lockstep.node.base.position.TimeLookupResult;
import io.lockstep.proto.site.History;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The objects of a modelled archive. Each entry makes one revision, and knows its true time. */
final class ModelStore implements ArchiveContents {
    final InMemoryLister names = new InMemoryLister();
    final Map<ObjectName, Stored> objects = new HashMap<>();

    /** An entry, and so also the state after it. Its id tells it from one of another history. */
    record Write(int id, long index, long revision, long trueMillis, long stamp) {}

    /** @param log a base's last entry; or a segment's entries, after the one that it continues */
    record Stored(List<Write> log, History history, RetentionClock clock, long trueMillis) {
        Write last() {
            return log.get(log.size() - 1);
        }
    }

    ObjectName put(ObjectName name, Stored object) {
        objects.put(name, object);
        return names.add(name);
    }

    /** Does what a restore does. */
    Optional<Write> follow(RestorePlan plan) {
        return Lists.reverse(plan.range().bases()).stream()
                .filter(base -> plan.canStartAt(base, objects.get(base).last().index()))
                .findFirst()
                .map(base -> replay(plan, base));
    }

    private Write replay(RestorePlan plan, ObjectName base) {
        Write state = objects.get(base).last();
        for (ObjectName segment : plan.range().segmentsFrom(base)) {
            List<Write> log = objects.get(segment).log();
            if (!log.contains(state)) {
                throw new AssertionError("A1: " + segment + " does not continue " + state);
            }
            for (Write next : log.subList(log.indexOf(state), log.size())) {
                if ((plan.stop() instanceof RestorePlan.AtEntry entry && next.index() > entry.index())
                        || (plan.stop() instanceof RestorePlan.AtRevision stop
                                && state.revision() >= stop.revision())) {
                    return state;
                }
                state = next;
            }
        }
        return state;
    }

    @Override
    public Outline outline(ObjectName segment) {
        List<Write> log = objects.get(segment).log();
        return new Outline(
                log.get(0).index(),
                Lists.transform(
                        log.subList(1, log.size()),
                        write -> new TimeLookupResult.Stamped(write.index(), write.stamp())));
    }

    @Override
    public boolean hasEndOf(ObjectName segment, ObjectName other) {
        return objects.get(segment).log().contains(objects.get(other).last());
    }

    @Override
    public Optional<String> change(ObjectName segment, long index) {
        return Optional.empty();
    }

    @Override
    public Optional<History> history(LogBranch branch) {
        return Optional.of(objects.get(branch.end()).history());
    }

    @Override
    public Optional<Reached> reach(RestorePlan plan) {
        return follow(plan).map(write -> new Reached(write.index(), write.revision()));
    }
}
