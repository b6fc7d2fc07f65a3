package io.lockstep.node.archive;

import java.io.IOException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What one listing of a whole archive shows.
 *
 * <p>Each segment names the run of the segment before it, so the segments of a chain form a tree. It has a branch where a
 * deposed leader has finished one more segment, whose entries its successor repeats, and where a copy of a cluster has
 * continued the same log. A restore follows one path of the tree, and so never mixes two logs (invariant A1).
 */
public final class Catalog {
    /** Pages are large, because a file system reads a whole folder for each page. */
    private static final int PAGE = 200_000;

    private record Writer(String chain, int run) {}

    private final Map<Writer, List<SegmentSeries>> series = new LinkedHashMap<>();
    private final Map<ObjectName, Long> pieces = new LinkedHashMap<>();

    public Catalog(ObjectLister lister) throws IOException {
        for (LeaderRun chain : lister.chains()) {
            for (LeaderRun run : lister.runs(chain)) {
                List<ObjectLister.Listed> page = lister.from(run, 0, PAGE);
                page.forEach(this::add);
                while (page.size() == PAGE) {
                    page = lister.after(page.get(PAGE - 1).name(), PAGE);
                    page.forEach(this::add);
                }
            }
        }
    }

    private void add(ObjectLister.Listed object) {
        ObjectName name = object.name();
        if (name.kind() != ObjectName.Kind.SEGMENT) {
            pieces.put(name, object.bytes());
            return;
        }
        List<SegmentSeries> own =
                series.computeIfAbsent(new Writer(name.run().chain(), name.run().id()), _ -> new ArrayList<>());
        if (own.isEmpty() || !name.continues(own.get(own.size() - 1).last())) {
            own.add(new SegmentSeries(name));
        }
        own.get(own.size() - 1).add(name, object.bytes());
    }

    public boolean isEmpty() {
        return series.isEmpty() && pieces.isEmpty();
    }

    public long bytes(Stream<ObjectName> names) {
        return names.mapToLong(this::bytes).sum();
    }

    private long bytes(ObjectName name) {
        return name.kind() == ObjectName.Kind.SEGMENT
                ? find(name.run().chain(), name.run().id(), name.number())
                        .map(found -> found.bytes(name.number()))
                        .orElse(0L)
                : pieces.getOrDefault(name, 0L);
    }

    private Optional<SegmentSeries> find(String chain, int run, long number) {
        return series.getOrDefault(new Writer(chain, run), List.of()).stream()
                .filter(each -> each.has(number))
                .findAny();
    }

    private Optional<SegmentSeries> before(SegmentSeries later) {
        return find(later.first.run().chain(), later.first.link(), later.first.number() - 1);
    }

    /** Returns the bases that have all their pieces, by their numbers. */
    List<ObjectName> bases() {
        return pieces.keySet().stream()
                .filter(name -> name.isWholeBase(pieces.keySet()))
                .sorted(Comparator.comparingLong(ObjectName::number))
                .toList();
    }

    /** Returns one branch for each segment that no other one continues, and one for each base on none of those. */
    public List<LogBranch> branches() {
        List<SegmentSeries> all = series.values().stream().flatMap(List::stream).toList();
        Set<SegmentSeries> tips = new LinkedHashSet<>(all);
        all.forEach(next -> before(next)
                .filter(earlier -> next.first.continues(earlier.last()))
                .ifPresent(tips::remove));
        List<ObjectName> bases = bases();
        List<LogBranch> branches = new ArrayList<>();
        tips.forEach(tip -> branches.add(LogBranch.along(pathTo(tip), bases)));
        Set<ObjectName> alone = new LinkedHashSet<>(bases);
        branches.forEach(branch -> branch.bases().forEach(alone::remove));
        alone.forEach(base -> branches.add(new LogBranch(List.of(), List.of(base))));
        return branches;
    }

    private List<ObjectName> pathTo(SegmentSeries tip) {
        NavigableMap<Long, SegmentSeries> parts = new TreeMap<>();
        for (SegmentSeries part = tip; part != null; part = before(part).orElse(null)) {
            parts.put(part.first.number(), part);
        }
        long first = parts.firstKey();
        int size = (int) (tip.last().number() - first + 1);
        return new AbstractList<>() {
            @Override
            public ObjectName get(int place) {
                long number = first + Objects.checkIndex(place, size);
                return Objects.requireNonNull(parts.floorEntry(number))
                        .getValue()
                        .get(number);
            }

            @Override
            public int size() {
                return size;
            }
        };
    }
}
