package io.lockstep.node.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.proto.archive.LogSegment;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader writes a segment each hour and a base each day, and keeps a week. An object's number is its true hour. */
final class RetentionRoundTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final long DAY = 24 * HOUR;
    private static final long START = 20_000 * DAY;
    private static final Duration WEEK = Duration.ofDays(7);

    private final Names names = new Names();
    private Run run = Run.first(1, START, 7, 0);
    private RetentionClock clock = RetentionClock.at(START, WEEK);
    private int hour;

    /** Each hour has another leader, which knows only the last segment. */
    private void live(int days, long offsetDays) throws IOException {
        for (int end = hour + days * 24; hour < end; ) {
            long wall = START + ++hour * HOUR + offsetDays * DAY;
            run = Run.first(1, wall, 7, hour).continuing(run);
            Name segment = names.add(new Name(run, hour, wall, hour, hour - 1, Name.Kind.SEGMENT));
            LogSegment stored = LogSegment.newBuilder()
                    .setRetentionTime(clock.advanced(HOUR, wall).time())
                    .build();
            clock = RetentionClock.after(segment, stored, WEEK);
            if (hour % 24 == 1) {
                names.add(segment.piece(0, true));
                names.expire(new RetentionRound.Leader(run, List.of(7L), wall), clock);
            }
        }
    }

    private long keptDays() {
        return (hour + 1 - names.all().get(0).number()) / 24;
    }

    @Test
    void retention_keepsTheWindowADayLonger_andOtherClusters() throws IOException {
        live(20, 0);
        Name foreign = names.add(new Name(Run.first(2, 0, 7, -1), 1, 1, 1, 0, Name.Kind.BASE));
        Name former = names.add(new Name(Run.first(1, 0, 8, -2), 1, 1, 1, 0, Name.Kind.BASE));
        Name beforeAGap = names.add(new Name(Run.first(1, 0, 7, -3), 1, 1, 1, 0, Name.Kind.BASE));
        live(1, 0);

        assertThat(keptDays()).isEqualTo(9);
        assertThat(names.all()).as("A5").contains(foreign, former).doesNotContain(beforeAGap);
    }

    @ParameterizedTest
    @CsvSource({"1, 365", "1, 10", "5, -365", "1, -19000"})
    void clock_wrongForAWhile_deletesNothingOfTheWindow_andItsObjectsExpireToo(int days, long offsetDays)
            throws IOException {
        live(10, 0);
        live(days, offsetDays);
        for (int day = 0; day < 25; day++) {
            assertThat(keptDays()).isGreaterThan(7);
            live(1, 0);
        }
        assertThat(keptDays()).isEqualTo(9);
    }

    @ParameterizedTest
    @ValueSource(longs = {3650, -3650})
    void jump_thatLasts_isBelievedAfterTheRetention(long offsetDays) throws IOException {
        live(10, 0);
        live(10, offsetDays);

        assertThat(keptDays()).isEqualTo(9);
    }

    @Test
    void base_ofADeposedLeader_isNotTheOneThatStays() throws IOException {
        live(8, 0);
        Run deposed = names.all().get(10).run();
        Name late = names.add(
                new Name(deposed, deposed.id() + 1, deposed.startedMillis(), 1, deposed.id(), Name.Kind.SEGMENT));
        names.add(late.piece(0, true));
        long wall = START + 8 * DAY + 20 * HOUR;

        assertThat(names.expire(new RetentionRound.Leader(run, List.of(7L), wall), RetentionClock.at(wall, WEEK)))
                .isEmpty();
    }
}
