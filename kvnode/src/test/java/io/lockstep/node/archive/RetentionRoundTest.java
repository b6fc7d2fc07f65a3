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

    private final InMemoryLister names = new InMemoryLister();
    private LeaderRun run = LeaderRun.first(1, START, 7, 0);
    private RetentionClock clock = RetentionClock.at(START, WEEK);
    private int hour;

    /** Each hour has another leader, which knows only the last segment. */
    private void live(int days, long offsetDays) throws IOException {
        for (int end = hour + days * 24; hour < end; ) {
            long wall = START + ++hour * HOUR + offsetDays * DAY;
            run = LeaderRun.first(1, wall, 7, hour).continuing(run);
            ObjectName segment = names.add(new ObjectName(run, hour, wall, hour, hour - 1, ObjectName.Kind.SEGMENT));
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
        ObjectName foreign = names.add(new ObjectName(LeaderRun.first(2, 0, 7, -1), 1, 1, 1, 0, ObjectName.Kind.BASE));
        ObjectName former = names.add(new ObjectName(LeaderRun.first(1, 0, 8, -2), 1, 1, 1, 0, ObjectName.Kind.BASE));
        ObjectName beforeAGap =
                names.add(new ObjectName(LeaderRun.first(1, 0, 7, -3), 1, 1, 1, 0, ObjectName.Kind.BASE));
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
        LeaderRun deposed = names.all().get(10).run();
        ObjectName late = names.add(new ObjectName(
                deposed, deposed.id() + 1, deposed.startedMillis(), 1, deposed.id(), ObjectName.Kind.SEGMENT));
        names.add(late.piece(0, true));
        long wall = START + 8 * DAY + 20 * HOUR;

        assertThat(names.expire(new RetentionRound.Leader(run, List.of(7L), wall), RetentionClock.at(wall, WEEK)))
                .isEmpty();
    }
}
