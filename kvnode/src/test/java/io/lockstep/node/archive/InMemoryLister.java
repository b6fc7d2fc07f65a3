package io.lockstep.node.archive;

import com.google.common.collect.Iterables;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The names of an archive without a store. */
final class InMemoryLister implements ObjectLister {
    private static final Comparator<ObjectName> IN_A_FOLDER = Comparator.comparingLong(ObjectName::number)
            .thenComparingLong(ObjectName::millis)
            .thenComparingInt(ObjectName::link)
            .thenComparing(ObjectName::kind);

    private final Map<LeaderRun, NavigableSet<ObjectName>> runs = new LinkedHashMap<>();

    ObjectName add(ObjectName name) {
        runs.computeIfAbsent(name.run(), run -> new TreeSet<>(IN_A_FOLDER)).add(name);
        return name;
    }

    void remove(ObjectName name) {
        runs.get(name.run()).remove(name);
        runs.remove(name.run(), Set.of());
    }

    List<ObjectName> all() {
        return runs.values().stream().flatMap(Set::stream).toList();
    }

    /** Runs a round of retention, and returns what it has deleted. */
    List<ObjectName> expire(RetentionRound.Leader leader, RetentionClock clock) throws IOException {
        List<ObjectName> deleted = new ArrayList<>();
        for (RetentionRound expiry = new RetentionRound(this, leader, clock); !expiry.isDone(); ) {
            List<ObjectName> expired = expiry.step();
            expired.forEach(this::remove);
            deleted.addAll(expired);
        }
        return deleted;
    }

    @Override
    public List<LeaderRun> chains() {
        Map<String, LeaderRun> chains = new TreeMap<>();
        runs.keySet().forEach(run -> chains.putIfAbsent(run.chain(), run));
        return List.copyOf(chains.values());
    }

    @Override
    public List<LeaderRun> runs(LeaderRun chain) {
        return runs.keySet().stream()
                .filter(run -> run.chain().equals(chain.chain()))
                .sorted(Comparator.comparingLong(LeaderRun::startedMillis))
                .toList();
    }

    @Override
    public List<Listed> from(LeaderRun run, long number, int limit) {
        return after(new ObjectName(run, number, Long.MIN_VALUE, 0, 0, ObjectName.Kind.SEGMENT), limit);
    }

    @Override
    public List<Listed> after(ObjectName name, int limit) {
        List<Listed> page = new ArrayList<>();
        if (runs.containsKey(name.run())) {
            Iterables.limit(runs.get(name.run()).tailSet(name, false), limit)
                    .forEach(next -> page.add(new Listed(next, 1)));
        }
        return page;
    }
}
