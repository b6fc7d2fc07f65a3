package io.lockstep.node.archive;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.lockstep.node.base.position.TimeToLogPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the last segments of the chains, which a new leader may continue. The number of calls to the store hardly
 * depends on the archive's age.
 *
 * <p>Folders are sorted by their start times, and a clock may have been wrong. So it checks the newest folders, the
 * newest ones that are not in the future, and the oldest one, where a clock without a battery puts a folder. Missing
 * the true end is safe: the leader then archives some entries twice, or begins a new chain.
 */
public record ChainTipFinder(ObjectLister lister, long nowMillis) {
    private static final int MAX_CHAINS = 3;
    private static final int MAX_RUNS = 16;
    private static final int MAX_TIPS = 3;

    /** The number of names that one call to S3 returns. */
    private static final int NEAR = 1_000;

    /** Returns some chains of a cluster, the most promising first. */
    public List<LeaderRun> chains(long clusterId) throws IOException {
        return likely(
                lister.chains().stream()
                        .filter(chain -> chain.clusterId() == clusterId)
                        .toList(),
                MAX_CHAINS);
    }

    /** Returns some chains of other clusters, such as the one that this one was restored from. */
    public List<LeaderRun> otherChains(long clusterId) throws IOException {
        return likely(
                lister.chains().stream()
                        .filter(chain -> chain.clusterId() != clusterId)
                        .toList(),
                1);
    }

    /** Returns some segments of a chain that no other one continues, the highest number first. */
    public List<ObjectName> of(LeaderRun chain) throws IOException {
        List<ObjectName> heads = new ArrayList<>();
        for (LeaderRun run : likely(lister.runs(chain), MAX_RUNS)) {
            head(lister, run)
                    .filter(name -> name.kind() == ObjectName.Kind.SEGMENT)
                    .ifPresent(heads::add);
        }
        heads.sort(Comparator.comparingLong(ObjectName::number).reversed());
        List<ObjectName> tips = new ArrayList<>();
        for (ObjectName head : Iterables.limit(heads, MAX_TIPS)) {
            ObjectName last = lastAfter(head);
            if (heads.stream().noneMatch(next -> next.continues(last))) {
                tips.add(last);
            }
        }
        tips.sort(Comparator.comparingLong(ObjectName::number).reversed());
        return tips;
    }

    private List<LeaderRun> likely(List<LeaderRun> folders, int count) {
        List<LeaderRun> newest = Lists.reverse(folders);
        Stream<LeaderRun> past =
                newest.stream().filter(run -> !TimeToLogPosition.isFuture(run.startedMillis(), nowMillis));
        return Stream.of(
                        past.limit(count),
                        newest.stream().limit(count),
                        folders.stream().limit(1))
                .flatMap(some -> some)
                .distinct()
                .toList();
    }

    /** Returns a run's first segment, or another object if it has no segment. */
    static Optional<ObjectName> head(ObjectLister lister, LeaderRun run) throws IOException {
        Optional<ObjectName> first =
                lister.from(run, 0, 1).stream().map(ObjectLister.Listed::name).findAny();
        if (first.isEmpty() || first.get().kind() == ObjectName.Kind.SEGMENT) {
            return first;
        }
        return segments(lister.after(first.get(), ObjectLister.PAGE))
                .findFirst()
                .or(() -> first);
    }

    private ObjectName lastAfter(ObjectName head) throws IOException {
        long low = head.number();
        long step = NEAR;
        for (; reaches(head.run(), low + step); step *= 2) {
            low += step;
        }
        for (step /= 2; step >= NEAR; step /= 2) {
            low += reaches(head.run(), low + step) ? step : 0;
        }
        return segments(lister.from(head.run(), low, ObjectLister.PAGE)).reduce(head, (earlier, later) -> later);
    }

    private boolean reaches(LeaderRun run, long number) throws IOException {
        return lister.from(run, number, 1).stream()
                .anyMatch(object -> object.name().number() >= number);
    }

    private static Stream<ObjectName> segments(List<ObjectLister.Listed> objects) {
        return objects.stream().map(ObjectLister.Listed::name).filter(name -> name.kind() == ObjectName.Kind.SEGMENT);
    }
}
