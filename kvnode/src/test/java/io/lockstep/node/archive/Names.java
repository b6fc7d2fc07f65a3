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
final class Names implements Listing {
    private static final Comparator<Name> IN_A_FOLDER = Comparator.comparingLong(Name::number)
            .thenComparingLong(Name::millis)
            .thenComparingInt(Name::link)
            .thenComparing(Name::kind);

    private final Map<Run, NavigableSet<Name>> runs = new LinkedHashMap<>();

    Name add(Name name) {
        runs.computeIfAbsent(name.run(), run -> new TreeSet<>(IN_A_FOLDER)).add(name);
        return name;
    }

    void remove(Name name) {
        runs.get(name.run()).remove(name);
        runs.remove(name.run(), Set.of());
    }

    List<Name> all() {
        return runs.values().stream().flatMap(Set::stream).toList();
    }

    /** Runs a round of retention, and returns what it has deleted. */
    List<Name> expire(RetentionRound.Leader leader, RetentionClock clock) throws IOException {
        List<Name> deleted = new ArrayList<>();
        for (RetentionRound expiry = new RetentionRound(this, leader, clock); !expiry.isDone(); ) {
            List<Name> expired = expiry.step();
            expired.forEach(this::remove);
            deleted.addAll(expired);
        }
        return deleted;
    }

    @Override
    public List<Run> chains() {
        Map<String, Run> chains = new TreeMap<>();
        runs.keySet().forEach(run -> chains.putIfAbsent(run.chain(), run));
        return List.copyOf(chains.values());
    }

    @Override
    public List<Run> runs(Run chain) {
        return runs.keySet().stream()
                .filter(run -> run.chain().equals(chain.chain()))
                .sorted(Comparator.comparingLong(Run::startedMillis))
                .toList();
    }

    @Override
    public List<Listed> from(Run run, long number, int limit) {
        return after(new Name(run, number, Long.MIN_VALUE, 0, 0, Name.Kind.SEGMENT), limit);
    }

    @Override
    public List<Listed> after(Name name, int limit) {
        List<Listed> page = new ArrayList<>();
        if (runs.containsKey(name.run())) {
            Iterables.limit(runs.get(name.run()).tailSet(name, false), limit)
                    .forEach(next -> page.add(new Listed(next, 1)));
        }
        return page;
    }
}
