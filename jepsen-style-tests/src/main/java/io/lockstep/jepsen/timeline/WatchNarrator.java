package io.lockstep.jepsen.timeline;

import io.lockstep.jepsen.timeline.Entry.Weight;
import io.lockstep.jepsen.timeline.Observation.Change;
import io.lockstep.jepsen.timeline.Observation.Read;
import io.lockstep.jepsen.timeline.Observation.WatchCompacted;
import io.lockstep.jepsen.timeline.Observation.WatchCreated;
import io.lockstep.jepsen.timeline.Observation.WatchDelivered;
import io.lockstep.jepsen.timeline.Observation.WriteAnswered;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Words the watches of the copies. For each range that a copy watches, it tracks the revision up to which the copy
 * knows the keys, from events or from a read. A later watch of that range that starts beyond it has a gap. So does
 * a first watch that starts beyond the copy's read of the same range.
 */
final class WatchNarrator {
    /** Beyond this many ranges, the one that was first watched longest ago is forgotten. */
    private static final int MAX_WATCHES = 500;

    /** A first watch is compared with this many of the latest reads. */
    private static final int MAX_READS = 1000;

    private static final double RELOAD_SECONDS = 2;
    private static final int KEYS_SHOWN = 2;
    private static final int MAX_KEYS = 100;

    private final NavigableMap<Long, List<Change>> changes = new TreeMap<>();
    private final Map<Watch, Position> positions = new LinkedHashMap<>();
    private final NavigableMap<Double, Read> reads = new TreeMap<>();
    private final Deque<ReadRow> latestReads = new ArrayDeque<>();
    private final Map<Long, Integer> authorsByRevision = new HashMap<>();

    private record ReadRow(Read read, Entry entry) {}

    private record Watch(int copy, KeyRange keys) {}

    /** @param cause the row of a compaction that has ended the watch since, or of the read before a first watch */
    private record Position(long revision, @Nullable Entry cause) {}

    WatchNarrator(List<Observation> observations) {
        for (Observation observation : observations) {
            if (observation instanceof Change change) {
                changes.computeIfAbsent(change.revision(), same -> new ArrayList<>())
                        .add(change);
            } else if (observation instanceof Read read) {
                reads.put(read.seconds(), read);
            } else if (observation instanceof WriteAnswered response) {
                response.revisions()
                        .forEach(revision ->
                                authorsByRevision.put(revision, response.call().copy()));
            }
        }
    }

    void read(Read read, Entry entry) {
        latestReads.addFirst(new ReadRow(read, entry));
        if (latestReads.size() > MAX_READS) {
            latestReads.removeLast();
        }
        advance(read.copy(), read.keys(), read.revision());
    }

    void delivered(WatchDelivered delivery) {
        advance(delivery.copy(), delivery.keys(), delivery.revision());
    }

    /** Any overlap counts, and an unknown revision ends the tracking, so that no gap is claimed without evidence. */
    private void advance(int copy, KeyRange keys, long revision) {
        Predicate<Watch> concerned =
                watch -> watch.copy() == copy && watch.keys().overlaps(keys);
        if (revision == 0) {
            positions.keySet().removeIf(concerned);
        } else {
            positions.replaceAll((watch, old) ->
                    concerned.test(watch) && revision > old.revision() ? new Position(revision, null) : old);
        }
    }

    Entry compacted(WatchCompacted cancellation) {
        Watch watch = new Watch(cancellation.copy(), cancellation.keys());
        String text = "the watch of " + Entry.nameOf(watch.copy()) + " on "
                + watch.keys().quoted() + " was cancelled: the history before revision "
                + cancellation.compactRevision() + " is compacted";
        Entry entry = entry(cancellation.seconds(), watch, text, List.of()).with("", Weight.NOTABLE, List.of());
        positions.computeIfPresent(watch, (same, old) -> new Position(old.revision(), entry));
        return entry;
    }

    Entry created(WatchCreated creation) {
        Watch watch = new Watch(creation.copy(), creation.keys());
        boolean first = !positions.containsKey(watch);
        Position old = first ? positionOfRead(watch) : positions.get(watch);
        long known = creation.revision() - 1;
        if (first || old == null || old.revision() < known) {
            positions.put(watch, new Position(known, null));
        }
        if (positions.size() > MAX_WATCHES) {
            positions.remove(positions.keySet().iterator().next());
        }
        String text = Entry.nameOf(watch.copy())
                + (first ? " began to watch " : " resumed its watch on ")
                + watch.keys().quoted()
                + (creation.fromNow() ? " from now, which is revision " : " at revision ")
                + creation.revision();
        List<Change> skipped = old == null
                ? List.of()
                : between(watch.keys(), old.revision(), known).stream()
                        .filter(change ->
                                !first || !Objects.equals(authorsByRevision.get(change.revision()), watch.copy()))
                        .toList();
        if (old == null || skipped.isEmpty() || readsSoonAfter(creation)) {
            return entry(creation.seconds(), watch, text, List.of());
        }
        List<Bytes> keys =
                skipped.stream().map(Change::key).distinct().limit(MAX_KEYS).toList();
        String gap = (first ? "; it had read at revision " : ", without reading the keys again; it had seen revision ")
                + old.revision() + ", so it missed "
                + skipped.size() + (skipped.size() == 1 ? " change of " : " changes of ")
                + keys.stream().limit(KEYS_SHOWN).map(Bytes::quoted).collect(Collectors.joining(", "))
                + (keys.size() > KEYS_SHOWN ? " and others" : "");
        return entry(creation.seconds(), watch, text, keys)
                .with(gap, Weight.HARMFUL, Stream.ofNullable(old.cause()).toList());
    }

    /** Returns null unless a read of exactly this range is the last that the copy has learnt about its keys. */
    private @Nullable Position positionOfRead(Watch watch) {
        if (positions.keySet().stream()
                .anyMatch(other -> other.copy() == watch.copy() && other.keys().overlaps(watch.keys()))) {
            return null;
        }
        return latestReads.stream()
                .filter(row ->
                        row.read().copy() == watch.copy() && row.read().keys().overlaps(watch.keys()))
                .findFirst()
                .filter(row ->
                        row.read().keys().equals(watch.keys()) && row.read().revision() > 0)
                .map(row -> new Position(row.read().revision(), row.entry()))
                .orElse(null);
    }

    private List<Change> between(KeyRange keys, long after, long upTo) {
        return changes.subMap(after, false, Math.max(after, upTo), true).values().stream()
                .flatMap(List::stream)
                .filter(change -> keys.contains(change.key()))
                .toList();
    }

    /** It is just as correct to start the watch first, and then to read. */
    private boolean readsSoonAfter(WatchCreated creation) {
        return reads.subMap(creation.seconds(), creation.seconds() + RELOAD_SECONDS).values().stream()
                .anyMatch(read -> read.copy() == creation.copy() && read.keys().equals(creation.keys()));
    }

    private static Entry entry(double seconds, Watch watch, String text, List<Bytes> keys) {
        return Entry.ofStore(seconds, Entry.nameOf(watch.copy()), text, keys);
    }
}
