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
public record NewestBase(Name name, long bytes, long bytesSince) {
    private static final int NUMBERS_AT_ONCE = Listing.PAGE / 2;

    /**
     * Searches backwards from a segment, and stops soon after {@code lowestNumber}. It holds one page of names in
     * memory.
     */
    public static Optional<NewestBase> before(Name tip, long lowestNumber, Listing listing) throws IOException {
        List<Run> runs = listing.runs(tip.run());
        Run run = tip.run();
        long number = tip.number();
        long bytesSince = 0;
        while (run != null && number >= lowestNumber) {
            Map<Name, Long> sizes = page(run, number, listing);
            Map<Long, Name> segments = byNumber(sizes, name -> name.kind() == Name.Kind.SEGMENT);
            Map<Long, Name> bases = byNumber(sizes, name -> name.isWholeBase(sizes.keySet()));
            Name oldest = null;
            for (Name segment = segments.get(number); segment != null; segment = segments.get(--number)) {
                oldest = segment;
                bytesSince += sizes.getOrDefault(segment, 0L);
                Name base = bases.get(number);
                if (base != null) {
                    long bytes = base.pieces()
                            .mapToLong(piece -> sizes.getOrDefault(piece, 0L))
                            .sum();
                    return Optional.of(new NewestBase(base, bytes, bytesSince));
                }
            }
            run = oldest == null ? null : runBefore(oldest, runs);
        }
        return Optional.empty();
    }

    private static @Nullable Run runBefore(Name segment, List<Run> runs) {
        return runs.stream().filter(run -> run.id() == segment.link()).findAny().orElse(null);
    }

    private static Map<Name, Long> page(Run run, long lastNumber, Listing listing) throws IOException {
        Map<Name, Long> sizes = new HashMap<>();
        List<Listing.Listed> page = listing.from(run, Math.max(0, lastNumber - NUMBERS_AT_ONCE), Listing.PAGE);
        while (!page.isEmpty()) {
            page.forEach(object -> sizes.put(object.name(), object.bytes()));
            Name last = page.get(page.size() - 1).name();
            page = page.size() < Listing.PAGE || last.number() > lastNumber
                    ? List.of()
                    : listing.after(last, Listing.PAGE);
        }
        return sizes;
    }

    private static Map<Long, Name> byNumber(Map<Name, Long> sizes, Predicate<Name> isWanted) {
        return sizes.keySet().stream()
                .filter(isWanted)
                .collect(Collectors.toMap(Name::number, name -> name, (one, other) -> one));
    }
}
