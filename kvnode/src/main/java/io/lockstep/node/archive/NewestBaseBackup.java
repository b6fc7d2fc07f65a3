package io.lockstep.node.archive;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The newest complete base from which contiguous segments lead up to a given segment.
 *
 * @param bytesSince the total size of those segments
 */
public record NewestBaseBackup(ObjectName name, long bytes, long bytesSince) {
    private static final int NUMBERS_AT_ONCE = ObjectLister.PAGE / 2;

    /**
     * Searches backwards from a segment, and stops soon after {@code lowestNumber}. It holds one page of names in
     * memory.
     */
    public static Optional<NewestBaseBackup> before(ObjectName tip, long lowestNumber, ObjectLister lister)
            throws IOException {
        List<LeaderRun> runs = lister.runs(tip.run());
        LeaderRun run = tip.run();
        long number = tip.number();
        long bytesSince = 0;
        while (run != null && number >= lowestNumber) {
            Map<ObjectName, Long> sizes = page(run, number, lister);
            Map<Long, ObjectName> segments = byNumber(sizes, name -> name.kind() == ObjectName.Kind.SEGMENT);
            Map<Long, ObjectName> bases = byNumber(sizes, name -> name.isWholeBase(sizes.keySet()));
            ObjectName oldest = null;
            for (ObjectName segment = segments.get(number); segment != null; segment = segments.get(--number)) {
                oldest = segment;
                bytesSince += sizes.getOrDefault(segment, 0L);
                ObjectName base = bases.get(number);
                if (base != null) {
                    long bytes = base.pieces()
                            .mapToLong(piece -> sizes.getOrDefault(piece, 0L))
                            .sum();
                    return Optional.of(new NewestBaseBackup(base, bytes, bytesSince));
                }
            }
            run = oldest == null ? null : runBefore(oldest, runs);
        }
        return Optional.empty();
    }

    private static @Nullable LeaderRun runBefore(ObjectName segment, List<LeaderRun> runs) {
        return runs.stream().filter(run -> run.id() == segment.link()).findAny().orElse(null);
    }

    private static Map<ObjectName, Long> page(LeaderRun run, long lastNumber, ObjectLister lister) throws IOException {
        Map<ObjectName, Long> sizes = new HashMap<>();
        List<ObjectLister.Listed> page = lister.from(run, Math.max(0, lastNumber - NUMBERS_AT_ONCE), ObjectLister.PAGE);
        while (!page.isEmpty()) {
            page.forEach(object -> sizes.put(object.name(), object.bytes()));
            ObjectName last = page.get(page.size() - 1).name();
            page = page.size() < ObjectLister.PAGE || last.number() > lastNumber
                    ? List.of()
                    : lister.after(last, ObjectLister.PAGE);
        }
        return sizes;
    }

    private static Map<Long, ObjectName> byNumber(Map<ObjectName, Long> sizes, Predicate<ObjectName> isWanted) {
        return sizes.keySet().stream()
                .filter(isWanted)
                .collect(Collectors.toMap(ObjectName::number, name -> name, (one, other) -> one));
    }
}
