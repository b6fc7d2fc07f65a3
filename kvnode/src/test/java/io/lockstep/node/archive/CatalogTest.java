package io.lockstep.node.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CatalogTest {
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final Run FIRST = Run.first(1, 0, 7, 0xa);
    private static final Run SECOND = Run.first(1, 25, 7, 0xb).continuing(FIRST);

    private final Map<String, Long> listing = new HashMap<>(Map.of("notes.txt", 1L));

    private Name add(Run run, long number, long millis, int link, Name.Kind kind) {
        Name name = new Name(run, number, millis, 1, link, kind);
        listing.put(name.toString(), 1L);
        return name;
    }

    private Name segment(Run run, long number, long millis, Run before) {
        return add(run, number, millis, before.id(), Name.Kind.SEGMENT);
    }

    private List<String> stretches() {
        return new Catalog(listing)
                .stretches().stream()
                        .map(each -> each.first().millis() + "-" + each.endMillis())
                        .toList();
    }

    @Test
    void base_countsOnlyWithAllItsPieces() {
        segment(FIRST, 1, 10, FIRST);
        add(FIRST, 1, 5, 2, Name.Kind.BASE);
        add(FIRST, 1, 5, 0, Name.Kind.PART);
        assertThat(stretches()).as("A3").isEmpty();

        add(FIRST, 1, 5, 1, Name.Kind.PART);
        assertThat(stretches()).containsExactly("5-10");
    }

    @Test
    void hole_isNotFilledByAnotherRunsSegment() {
        add(FIRST, 1, 5, 0, Name.Kind.BASE);
        segment(FIRST, 1, 10, FIRST);
        segment(FIRST, 2, 20, FIRST);
        Name own = segment(SECOND, 2, 30, FIRST);
        segment(SECOND, 3, 40, SECOND);
        assertThat(stretches()).containsExactly("5-40");

        listing.remove(own.toString());
        assertThat(stretches()).as("A3").containsExactly("5-20");
    }

    @Test
    void base_aheadOfTheSegments_restoresOnlyItsOwnTime() {
        segment(FIRST, 1, 10, FIRST);
        add(FIRST, 1, 15, 0, Name.Kind.BASE);

        assertThat(stretches()).containsExactly("15-15");
        assertThat(new Catalog(listing).waysTo(10)).isEmpty();
        assertThat(new Catalog(listing).waysTo(15)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "4, 3", "5, 3", "6, 5", "1000, 5"})
    void retention_keepsTheWindowADayLonger_andTheTwoNewestBases(long windowStartDay, long oldestDay) {
        for (long day = 1; day <= 8; day++) {
            segment(FIRST, day, day * DAY, FIRST);
            if (day % 2 == 1) {
                add(FIRST, day, day * DAY, 0, Name.Kind.BASE);
            }
        }
        Name foreign = segment(Run.first(2, 0, 7, 0xc), 1, 0, FIRST);

        List<Name> expired =
                Expired.of(new Catalog(listing), SECOND, List.of(7L), Instant.ofEpochMilli(windowStartDay * DAY));

        assertThat(expired).as("A5").doesNotContain(foreign);
        for (Name name : expired) {
            listing.remove(name.toString());
            assertThat(stretches()).as("at each step").hasSize(1);
        }
        assertThat(stretches()).containsExactly(oldestDay * DAY + "-" + 8 * DAY);
        assertThat(new Catalog(listing).segments())
                .filteredOn(name -> name.millis() < oldestDay * DAY)
                .containsExactly(foreign);
    }
}
