package io.lockstep.node.archive;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one listing of an archive shows.
 *
 * <p>Each segment names the run of the segment before it, so the segments of a chain form a tree. It has a branch where a
 * deposed leader has finished one more segment, whose entries its successor repeats, and where a copy of a cluster has
 * continued the same log. A restore follows one path of the tree, and so never mixes two logs (invariant A1).
 */
public final class Catalog {
    private static final Comparator<Name> BY_TIME =
            Comparator.comparingLong(Name::millis).thenComparingLong(Name::number);

    private record Place(String chain, int run, long number) {
        static Place of(Name name) {
            return new Place(name.run().chain(), name.run().id(), name.number());
        }

        static Place before(Name segment) {
            return new Place(segment.run().chain(), segment.link(), segment.number() - 1);
        }
    }

    private final Map<Name, Long> sizes = new HashMap<>();
    private final Map<Place, Name> segments = new HashMap<>();
    private final Map<Place, Name> wholeBases = new HashMap<>();

    public Catalog(Listing listing) throws IOException {
        for (Run chain : listing.chains()) {
            for (Run run : listing.runs(chain)) {
                listing.from(run, 0, Integer.MAX_VALUE).forEach(object -> sizes.put(object.name(), object.bytes()));
            }
        }
        for (Name name : sizes.keySet()) {
            if (name.kind() == Name.Kind.SEGMENT) {
                segments.put(Place.of(name), name);
            } else if (name.isWholeBase(sizes.keySet())) {
                wholeBases.put(Place.of(name), name);
            }
        }
    }

    public Set<Name> names() {
        return sizes.keySet();
    }

    public long bytes(Stream<Name> names) {
        return names.mapToLong(name -> sizes.getOrDefault(name, 0L)).sum();
    }

    /** Returns the bases that have all their pieces, oldest first. */
    public List<Name> bases() {
        return wholeBases.values().stream().sorted(BY_TIME).toList();
    }

    public Optional<Name> before(Name segment) {
        return Optional.ofNullable(segments.get(Place.before(segment)));
    }

    /** Returns the segments that no other one continues, newest first. */
    public List<Name> tips() {
        Set<Place> continued = segments.values().stream().map(Place::before).collect(Collectors.toSet());
        return segments.values().stream()
                .filter(segment -> !continued.contains(Place.of(segment)))
                .sorted(BY_TIME.reversed())
                .toList();
    }

    /** Returns the stretch that ends with this segment; empty if no base leads up to it (invariant A3). */
    public Optional<Stretch> stretchTo(Name tip) {
        Deque<Name> path = new ArrayDeque<>();
        Deque<Name> bases = new ArrayDeque<>();
        for (Name segment = tip; segment != null; segment = segments.get(Place.before(segment))) {
            path.addFirst(segment);
            Name base = wholeBases.get(Place.of(segment));
            if (base != null && base.millis() <= tip.millis()) {
                bases.addFirst(base);
            }
        }
        if (bases.isEmpty()) {
            return Optional.empty();
        }
        path.removeIf(segment -> segment.number() < bases.getFirst().number());
        return Optional.of(new Stretch(List.copyOf(bases), List.copyOf(path)));
    }

    /** Returns a stretch for each branch, and for each base that has no segments. They may overlap. */
    private List<Stretch> branches() {
        List<Stretch> found = new ArrayList<>();
        tips().forEach(tip -> stretchTo(tip).ifPresent(found::add));
        Set<Name> used = found.stream().flatMap(each -> each.bases().stream()).collect(Collectors.toSet());
        bases().stream()
                .filter(base -> !used.contains(base))
                .forEach(base -> found.add(new Stretch(List.of(base), List.of())));
        return found;
    }

    /** Returns what can be restored, oldest first. A branch is left out if a longer one has all its times. */
    public List<Stretch> stretches() {
        List<Stretch> kept = new ArrayList<>();
        for (Stretch branch : branches()) {
            if (kept.stream().noneMatch(longer -> covers(longer, branch))) {
                kept.add(branch);
            }
        }
        kept.sort(Comparator.comparingLong(stretch -> stretch.first().millis()));
        return kept;
    }

    private static boolean covers(Stretch longer, Stretch branch) {
        return longer.first().run().chain().equals(branch.first().run().chain())
                && longer.first().millis() <= branch.first().millis()
                && longer.endMillis() >= branch.endMillis();
    }

    /** Returns the ways to restore a time: one for each run that has completed the archive until then. */
    public List<Stretch> waysTo(long millis) {
        Map<Name, Stretch> ways = new HashMap<>();
        branches().forEach(branch -> branch.until(millis).ifPresent(way -> ways.put(way.last(), way)));
        return ways.values().stream()
                .sorted(Comparator.comparingLong(way -> way.last().run().startedMillis()))
                .toList();
    }

    /** Returns all segments, run by run. The last one of a deposed leader is left out, if its successor repeats it. */
    public List<Name> segments() {
        List<Name> tips = tips();
        Set<Name> repeated = tips.stream()
                .filter(tip -> segments.values().stream().anyMatch(other -> isLaterSibling(other, tip)))
                .filter(tip -> tips.stream()
                        .anyMatch(other ->
                                other.run().chain().equals(tip.run().chain()) && other.millis() > tip.millis()))
                .collect(Collectors.toSet());
        return segments.values().stream()
                .filter(segment -> !repeated.contains(segment))
                .sorted(Comparator.comparingLong((Name segment) -> segment.run().startedMillis())
                        .thenComparingLong(Name::number))
                .toList();
    }

    private static boolean isLaterSibling(Name other, Name segment) {
        return other.number() == segment.number()
                && Place.before(other).equals(Place.before(segment))
                && other.run().startedMillis() > segment.run().startedMillis();
    }
}
