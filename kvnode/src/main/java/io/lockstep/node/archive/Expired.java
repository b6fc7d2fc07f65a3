package io.lockstep.node.archive;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides which objects retention deletes. The oldest time in the window needs the newest base before it, and the
 * segments from there on. All that is older may go.
 *
 * <p>It goes a day late, so that a restore of the window's oldest time can finish. The two newest bases always stay,
 * which limits what a wrong clock can do. And only this site's own past is touched (invariant A5): a cluster that lost
 * its disks and was bootstrapped again has the same id, but not the timelines of its former self.
 */
public final class Expired {
    private static final Duration DELAY = Duration.ofDays(1);
    private static final int KEPT_BASES = 2;

    private Expired() {}

    /**
     * Returns the objects in the order of their deletion. Bases come first, so that none is offered without its segments.
     *
     * @param writer the run that the leader writes
     * @param timelines the ids of the site's timelines
     * @param windowStart the oldest time that must stay restorable
     */
    public static List<Name> of(Catalog catalog, Run writer, Collection<Long> timelines, Instant windowStart) {
        Predicate<Name> isOwn = name -> name.run().chain().equals(writer.chain())
                || (name.run().clusterId() == writer.clusterId()
                        && timelines.contains(name.run().timeline()));
        List<Name> bases = catalog.bases().stream().filter(isOwn).toList();
        long limitMillis = windowStart.minus(DELAY).toEpochMilli();
        int oldestKept = bases.size() - KEPT_BASES;
        while (oldestKept >= 0 && bases.get(oldestKept).millis() > limitMillis) {
            oldestKept--;
        }
        if (oldestKept < 0) {
            return List.of();
        }
        Name kept = bases.get(oldestKept);
        return catalog.names().stream()
                .filter(isOwn)
                .filter(name -> name.millis() < kept.millis())
                .filter(name -> !name.run().chain().equals(kept.run().chain()) || name.number() < kept.number())
                .sorted(Comparator.comparing(Name::kind).reversed().thenComparingLong(Name::millis))
                .toList();
    }
}
