package io.lockstep.jepsen.timeline;

import io.lockstep.jepsen.timeline.Entry.Weight;
import io.lockstep.jepsen.timeline.Observation.Change;
import io.lockstep.jepsen.timeline.Observation.Compaction;
import io.lockstep.jepsen.timeline.Observation.MissedChanges;
import io.lockstep.jepsen.timeline.Observation.Read;
import io.lockstep.jepsen.timeline.Observation.RenewalRefused;
import io.lockstep.jepsen.timeline.Observation.TxnRefused;
import io.lockstep.jepsen.timeline.Observation.WatchCompacted;
import io.lockstep.jepsen.timeline.Observation.WatchCreated;
import io.lockstep.jepsen.timeline.Observation.WatchDelivered;
import io.lockstep.jepsen.timeline.Observation.WriteAnswered;
import io.lockstep.jepsen.timeline.Observation.WriteSent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * What has happened in the store during a run, as rows of the timeline.
 *
 * @param expiredLeases those whose expiry has deleted a key
 * @param expiringKeys those that the program leaves to expire
 */
public record StoreHistory(List<Entry> entries, Set<Long> expiredLeases, Set<Bytes> expiringKeys) {
    /** @param endSeconds when each copy ended, by its name */
    public static StoreHistory of(List<Observation> observations, Map<String, Double> endSeconds) {
        List<Observation> ordered = withEarliestTimes(observations).stream()
                .sorted(Comparator.comparingDouble(Observation::seconds)
                        .thenComparing(observation -> !(observation instanceof Change)))
                .toList();
        Set<Bytes> expiringKeys = ExpiringKeys.of(ordered);
        KeyNarrator keys = new KeyNarrator(ordered, expiringKeys, endSeconds);
        WatchNarrator watches = new WatchNarrator(ordered);
        List<Entry> entries = new ArrayList<>();
        for (Observation observation : ordered) {
            if (observation instanceof Change change) {
                entries.add(keys.change(change));
            } else if (observation instanceof Read read) {
                Entry entry = keys.read(read);
                watches.read(read, entry);
                entries.add(entry);
            } else if (observation instanceof TxnRefused txn) {
                entries.add(keys.refused(txn));
            } else if (observation instanceof WriteSent write) {
                keys.ifFailed(write).ifPresent(entries::add);
            } else if (observation instanceof RenewalRefused refusal) {
                entries.add(keys.renewalRefused(refusal));
            } else if (observation instanceof WatchCreated creation) {
                entries.add(watches.created(creation));
            } else if (observation instanceof WatchDelivered delivery) {
                watches.delivered(delivery);
                keys.forgetReads(delivery.copy(), delivery.keys());
            } else if (observation instanceof WatchCompacted cancellation) {
                entries.add(watches.compacted(cancellation));
            } else if (observation instanceof Compaction compaction) {
                entries.add(notable(
                        compaction,
                        "a compaction of the history before revision " + compaction.revision() + " was requested"));
            } else if (observation instanceof MissedChanges missed) {
                keys.forget();
                entries.add(
                        notable(missed, "[some changes before revision " + missed.revision() + " were not recorded]"));
            }
        }
        return new StoreHistory(List.copyOf(entries), Set.copyOf(keys.expiredLeases()), expiringKeys);
    }

    /**
     * The test's watch may learn of a change after a copy does. A response with its revision, or with a later one,
     * then gives a better time, and keeps the change ahead of the reads that saw it and the lines printed about it.
     */
    private static List<Observation> withEarliestTimes(List<Observation> observations) {
        NavigableMap<Long, Double> answered = new TreeMap<>();
        for (Observation observation : observations) {
            if (observation instanceof WriteAnswered response) {
                response.revisions().forEach(revision -> answered.merge(revision, response.seconds(), Math::min));
            } else if (observation instanceof Read read) {
                answered.merge(read.revision(), read.seconds(), Math::min);
            } else if (observation instanceof TxnRefused txn) {
                answered.merge(txn.revision(), txn.seconds(), Math::min);
            }
        }
        double earliest = Double.MAX_VALUE;
        for (Map.Entry<Long, Double> entry : answered.descendingMap().entrySet()) {
            earliest = Math.min(earliest, entry.getValue());
            entry.setValue(earliest);
        }
        return observations.stream()
                .map(observation -> {
                    if (observation instanceof Change change) {
                        Map.Entry<Long, Double> bound = answered.ceilingEntry(change.revision());
                        return bound == null ? change : change.noLaterThan(bound.getValue());
                    }
                    return observation;
                })
                .toList();
    }

    private static Entry notable(Observation observation, String text) {
        return Entry.ofStore(observation.seconds(), "", text, List.of()).with("", Weight.NOTABLE, List.of());
    }
}
