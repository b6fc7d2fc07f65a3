package io.lockstep.node.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CatalogTest {
    private static final LeaderRun FIRST = LeaderRun.first(1, 0, 7, 0xa);
    private static final LeaderRun SECOND = LeaderRun.first(1, 25, 7, 0xb).continuing(FIRST);

    private final InMemoryLister listing = new InMemoryLister();

    private ObjectName add(LeaderRun run, long number, long millis, int link, ObjectName.Kind kind) {
        ObjectName name = new ObjectName(run, number, millis, 1, link, kind);
        listing.add(name);
        return name;
    }

    private ObjectName segment(LeaderRun run, long number, long millis, LeaderRun before) {
        return add(run, number, millis, before.id(), ObjectName.Kind.SEGMENT);
    }

    private List<String> restorableRanges() throws IOException {
        return new Catalog(listing)
                .branches().stream()
                        .flatMap(branch -> branch.restorableRanges().stream())
                        .map(each -> each.first().millis() + "-" + each.endMillis())
                        .toList();
    }

    @Test
    void base_countsOnlyWithAllItsPieces() throws IOException {
        segment(FIRST, 1, 10, FIRST);
        add(FIRST, 1, 5, 2, ObjectName.Kind.BASE);
        add(FIRST, 1, 5, 0, ObjectName.Kind.PART);
        assertThat(restorableRanges()).as("A3").isEmpty();

        add(FIRST, 1, 5, 1, ObjectName.Kind.PART);
        assertThat(restorableRanges()).containsExactly("5-10");
    }

    @Test
    void hole_isNotFilledByAnotherRunsSegment() throws IOException {
        add(FIRST, 1, 5, 0, ObjectName.Kind.BASE);
        segment(FIRST, 1, 10, FIRST);
        segment(FIRST, 2, 20, FIRST);
        ObjectName own = segment(SECOND, 2, 30, FIRST);
        segment(SECOND, 3, 40, SECOND);
        assertThat(restorableRanges()).containsExactly("5-20", "5-40");

        listing.remove(own);
        assertThat(restorableRanges()).as("A3").containsExactly("5-20");
    }

    @Test
    void base_aheadOfTheSegments_restoresOnlyItsOwnTime() throws IOException {
        segment(FIRST, 1, 10, FIRST);
        add(FIRST, 1, 15, 0, ObjectName.Kind.BASE);

        assertThat(restorableRanges()).containsExactly("15-15");
    }
}
