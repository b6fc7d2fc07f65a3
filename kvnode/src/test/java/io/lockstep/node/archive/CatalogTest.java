package io.lockstep.node.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CatalogTest {
    private static final Run FIRST = Run.first(1, 0, 7, 0xa);
    private static final Run SECOND = Run.first(1, 25, 7, 0xb).continuing(FIRST);

    private final Names listing = new Names();

    private Name add(Run run, long number, long millis, int link, Name.Kind kind) {
        Name name = new Name(run, number, millis, 1, link, kind);
        listing.add(name);
        return name;
    }

    private Name segment(Run run, long number, long millis, Run before) {
        return add(run, number, millis, before.id(), Name.Kind.SEGMENT);
    }

    private List<String> stretches() throws IOException {
        return new Catalog(listing)
                .branches().stream()
                        .flatMap(branch -> branch.stretches().stream())
                        .map(each -> each.first().millis() + "-" + each.endMillis())
                        .toList();
    }

    @Test
    void base_countsOnlyWithAllItsPieces() throws IOException {
        segment(FIRST, 1, 10, FIRST);
        add(FIRST, 1, 5, 2, Name.Kind.BASE);
        add(FIRST, 1, 5, 0, Name.Kind.PART);
        assertThat(stretches()).as("A3").isEmpty();

        add(FIRST, 1, 5, 1, Name.Kind.PART);
        assertThat(stretches()).containsExactly("5-10");
    }

    @Test
    void hole_isNotFilledByAnotherRunsSegment() throws IOException {
        add(FIRST, 1, 5, 0, Name.Kind.BASE);
        segment(FIRST, 1, 10, FIRST);
        segment(FIRST, 2, 20, FIRST);
        Name own = segment(SECOND, 2, 30, FIRST);
        segment(SECOND, 3, 40, SECOND);
        assertThat(stretches()).containsExactly("5-20", "5-40");

        listing.remove(own);
        assertThat(stretches()).as("A3").containsExactly("5-20");
    }

    @Test
    void base_aheadOfTheSegments_restoresOnlyItsOwnTime() throws IOException {
        segment(FIRST, 1, 10, FIRST);
        add(FIRST, 1, 15, 0, Name.Kind.BASE);

        assertThat(stretches()).containsExactly("15-15");
    }
}
