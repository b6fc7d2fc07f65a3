package io.lockstep.node.base.position;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.base.position.TimeLookupResult.Stamped;
import io.lockstep.node.base.position.TimeLookupResult.Verdict;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeToLogPositionTest {
    private static final long NOW_SECONDS = 1000;

    private static TimeLookupResult place(long seconds, long... stamps) {
        TimeToLogPosition search = new TimeToLogPosition(seconds * 1000, NOW_SECONDS * 1000);
        for (int place = 0; place < stamps.length; place++) {
            search.see(place, stamps[place] * 1000);
        }
        return search.result();
    }

    /** Stamps are in seconds, and each bar is a candidate. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            20,   CERTAIN,   10 20 20 | 30
            5,    CERTAIN,   | 10 20
            25,   CERTAIN,   10 20 |
            5,    CERTAIN,   0 0 | 10
            20,   EARLIEST,  10 | 21 20 | 22
            25,   CERTAIN,   10 9000 9001 20 | 30
            35,   CERTAIN,   10 9000 20 30 |
            15,   CERTAIN,   10 | 20 9000
            9000, CERTAIN,   10 9000 | 9900
            95,   CERTAIN,   10 80 20 90 | 100
            15,   CERTAIN,   10 | 20 80 30
            25,   AMBIGUOUS, 10 | 80 20 | 30
            35,   AMBIGUOUS, 10 | 80 20 30 |
            15,   AMBIGUOUS, 10 | 9000 9001 | 20
            15,   AMBIGUOUS, 10 | 9000 |
            15,   AMBIGUOUS, 10 | 80 85 | 20 30
            82,   AMBIGUOUS, 70 80 | 20 24 | 85
            22,   AMBIGUOUS, | 70 80 20 | 24 85
            15,   AMBIGUOUS, 10 | 0 | 20
            """)
    void time_amongStamps_hasTheseCandidates(long seconds, Verdict verdict, String log) {
        long[] stamps = Stream.of(log.split(" "))
                .filter(word -> !word.equals("|"))
                .mapToLong(Long::parseLong)
                .toArray();

        TimeLookupResult found = place(seconds, stamps);

        StringBuilder drawn = new StringBuilder(found.first().last() == null ? "|" : "");
        for (int place = 0; place < stamps.length; place++) {
            Stamped each = new Stamped(place, stamps[place] * 1000);
            drawn.append(' ').append(stamps[place]);
            drawn.append(found.candidates().stream().anyMatch(point -> each.equals(point.last())) ? " |" : "");
        }
        assertThat(found.verdict() + " " + drawn.toString().strip()).isEqualTo(verdict + " " + log);
    }

    @Test
    void stampsInTheFuture_areReported() {
        assertThat(place(25, 10, 9000, 9001, 20).passedOver()).isEqualTo(new Stamped(1, 9_000_000));
        assertThat(place(25, 10, NOW_SECONDS + 60).passedOver()).isNull();
    }

    @Test
    void candidates_tooMany_keepTheFirstAndTheLast() {
        TimeLookupResult found = place(
                50,
                LongStream.range(0, 100).map(place -> place % 2 == 0 ? 10 : 90).toArray());

        assertThat(found.candidates())
                .extracting(point -> point.last().place())
                .hasSize(TimeToLogPosition.MAX_CANDIDATES)
                .startsWith(0L)
                .endsWith(98L);
    }

    @Test
    void bisection_ofRisingStretches_givesWhatAScanGives() {
        Random random = new Random(1);
        for (int round = 0; round < 5000; round++) {
            long seconds = random.nextInt(1500);
            long[] stamps = new long[60];
            TimeToLogPosition search = new TimeToLogPosition(seconds * 1000, NOW_SECONDS * 1000);
            for (int first = 0; first < stamps.length; first += 20) {
                stamps[first] = Math.max(0, random.nextInt(1500) - 100);
                for (int place = first + 1; place < first + 20; place++) {
                    stamps[place] = stamps[place - 1] + random.nextLong(3) * random.nextInt(40);
                }
                search.seeRising(first, first + 19, place -> stamps[(int) place] * 1000);
            }
            assertThat(search.result()).isEqualTo(place(seconds, stamps));
        }
    }
}
