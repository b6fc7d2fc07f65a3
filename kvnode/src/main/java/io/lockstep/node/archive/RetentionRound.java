package io.lockstep.node.archive;

import com.google.common.collect.Lists;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One pass that finds the expired objects. Each step makes about one call to the store, so that uploads of segments
 * continue. It holds one name for each run, and one page of names.
 *
 * <p>It scans this site's log from the start, up to the first object that has not expired. The last base before that
 * object is the cut-off: everything before it in the log is deleted, whatever its timestamp. So a wrong timestamp can
 * only make the pass keep more. It ignores timestamps in the far future, and never cuts off at a base whose timestamp
 * has jumped backwards.
 *
 * <p>It deletes only this site's own history (invariant A5). A cluster that lost its disks and was bootstrapped again
 * has the same id as before, but other timelines.
 */
public final class RetentionRound {
    /** How far timestamps may go backwards. A base's may be a little later than those of the segments after it. */
    private static final long MAX_FALL_MILLIS = TimeUnit.HOURS.toMillis(1);

    private final ObjectLister lister;
    private final Leader leader;
    private final long expiredMillis;

    /** Later timestamps are ignored. One up to this time may be right, since this leader's clock may be behind. */
    private final long horizonMillis;

    private final Deque<Step> steps = new ArrayDeque<>();

    /** The first object of each run, by chain. */
    private final Map<String, List<ObjectName>> chains = new LinkedHashMap<>();

    /** The same objects in the order of the log. */
    private final List<ObjectName> heads = new ArrayList<>();

    /** The runs on the path to their chain's end, each with its last number on that path. */
    private final Map<LeaderRun, Long> trunk = new HashMap<>();

    private final Set<ObjectName> pieces = new HashSet<>();
    private final List<ObjectName> expired = new ArrayList<>();
    private long highestMillis;
    private @Nullable ObjectName kept;

    /** @param timelines the ids of the site's timelines */
    public record Leader(LeaderRun run, Collection<Long> timelines, long wallMillis) {}

    private interface Step {
        void run() throws IOException;
    }

    public RetentionRound(ObjectLister lister, Leader leader, RetentionClock clock) {
        this.lister = lister;
        this.leader = leader;
        this.expiredMillis = clock.expiredMillis(leader.wallMillis());
        this.horizonMillis = leader.wallMillis() + clock.retention().toMillis();
        steps.add(this::findChains);
        steps.add(this::order);
    }

    public boolean isDone() {
        return steps.isEmpty();
    }

    /** Returns the objects to delete before the next step, often none. Bases come first, so that none lacks its segments. */
    public List<ObjectName> step() throws IOException {
        expired.clear();
        steps.remove().run();
        return expired.stream()
                .sorted(Comparator.comparing(ObjectName::kind).reversed())
                .toList();
    }

    private void findChains() throws IOException {
        lister.chains().stream()
                .filter(chain -> chain.clusterId() == leader.run().clusterId())
                .forEach(chain -> steps.push(() -> findRuns(chain)));
    }

    private void findRuns(LeaderRun chain) throws IOException {
        for (LeaderRun run : lister.runs(chain)) {
            if (run.chain().equals(leader.run().chain()) || leader.timelines().contains(run.timeline())) {
                steps.push(() -> ChainTipFinder.head(lister, run)
                        .ifPresent(head -> chains.computeIfAbsent(run.chain(), _ -> new ArrayList<>())
                                .add(head)));
            }
        }
    }

    private void order() {
        for (List<ObjectName> chain : chains.values()) {
            chain.sort(Comparator.comparingLong(ObjectName::number));
            findTrunk(chain);
        }
        Comparator<ObjectName> byStart =
                Comparator.comparingLong(ObjectName::revision).thenComparingLong(ObjectName::millis);
        chains.values().stream()
                .sorted(Comparator.comparing(chain -> chain.get(0), byStart))
                .forEach(heads::addAll);
        heads.forEach(head -> steps.add(() -> scan(lister.from(head.run(), 0, ObjectLister.PAGE))));
    }

    /**
     * Finds the runs on the path to the chain's end, since a deposed leader may have finished a base that no later
     * segment continues. If a run is missing, the path continues with the next older one.
     */
    private void findTrunk(List<ObjectName> chain) {
        Set<Integer> unseen =
                chain.stream().map(head -> head.run().id()).collect(Collectors.toCollection(HashSet::new));
        int wanted = leader.run().id();
        long lastNumber = Long.MAX_VALUE;
        for (ObjectName head : Lists.reverse(chain)) {
            if (head.run().id() == wanted || (!unseen.contains(wanted) && head.number() <= lastNumber)) {
                trunk.put(head.run(), lastNumber);
                wanted = head.link();
                lastNumber = head.number() - 1;
            }
            unseen.remove(head.run().id());
        }
    }

    private void scan(List<ObjectLister.Listed> page) {
        for (ObjectLister.Listed object : page) {
            ObjectName name = object.name();
            if (name.millis() <= expiredMillis) {
                seeExpired(name);
            } else if (name.millis() <= horizonMillis) {
                steps.clear();
                if (kept != null) {
                    dropBefore(kept);
                }
                return;
            }
        }
        if (page.size() == ObjectLister.PAGE) {
            ObjectName last = page.get(page.size() - 1).name();
            steps.push(() -> scan(lister.after(last, ObjectLister.PAGE)));
        }
    }

    private void seeExpired(ObjectName name) {
        highestMillis = Math.max(highestMillis, name.millis());
        if (name.kind() != ObjectName.Kind.SEGMENT) {
            pieces.removeIf(piece -> piece.number() != name.number());
            pieces.add(name);
            if (name.isWholeBase(pieces)
                    && name.number() <= trunk.getOrDefault(name.run(), 0L)
                    && name.millis() >= highestMillis - MAX_FALL_MILLIS) {
                kept = name;
            }
        }
    }

    private void dropBefore(ObjectName base) {
        for (ObjectName head : heads) {
            long end = head.run().chain().equals(base.run().chain()) ? base.number() : Long.MAX_VALUE;
            steps.add(() -> drop(lister.from(head.run(), 0, ObjectLister.PAGE), end));
            if (head.run().equals(base.run())) {
                return;
            }
        }
    }

    private void drop(List<ObjectLister.Listed> page, long endNumber) {
        page.stream()
                .map(ObjectLister.Listed::name)
                .filter(name -> name.number() < endNumber)
                .forEach(expired::add);
        if (expired.size() == ObjectLister.PAGE) {
            ObjectName last = expired.get(expired.size() - 1);
            steps.push(() -> drop(lister.after(last, ObjectLister.PAGE), endNumber));
        }
    }
}
