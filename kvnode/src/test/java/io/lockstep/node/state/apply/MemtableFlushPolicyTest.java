package io.lockstep.node.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class MemtableFlushPolicyTest {
    private static final StateLimits.Flush LIMITS = StateLimits.defaults().flush();

    /** How many commands, written one by one, come to each of ten flushes. */
    private static List<Long> flushes(long member) {
        MemtableFlushPolicy rule = new MemtableFlushPolicy(LIMITS, member);
        return LongStream.range(0, 10).mapToObj(flush -> commandsUntilDue(rule)).toList();
    }

    private static long commandsUntilDue(MemtableFlushPolicy rule) {
        long commands = 0;
        while (!rule.isDue(0)) {
            rule.written(new MemtableFlushPolicy.Batch(1, 1, 0, false), 0);
            commands++;
        }
        rule.flushing();
        return commands;
    }

    private static boolean isDueAfter(Duration age, MemtableFlushPolicy.Batch batch) {
        MemtableFlushPolicy rule = new MemtableFlushPolicy(LIMITS, 1);
        rule.written(batch, 0);
        return rule.isDue(age.toNanos());
    }

    @Test
    void fewWrites_waitUpToAnHour() {
        MemtableFlushPolicy.Batch few = new MemtableFlushPolicy.Batch(100_000, 1_000, 1_000_000, false);
        assertThat(isDueAfter(Duration.ofMinutes(40), few)).isFalse();
        assertThat(isDueAfter(Duration.ofHours(1), few)).isTrue();
    }

    @Test
    void writes_thatAStartWouldFeelOrNeed_waitOnlyForSeconds() {
        MemtableFlushPolicy.Batch large = new MemtableFlushPolicy.Batch(8 << 20, 1, 0, false);
        MemtableFlushPolicy.Batch many = new MemtableFlushPolicy.Batch(1, 4_000, 0, false);
        MemtableFlushPolicy.Batch slow =
                new MemtableFlushPolicy.Batch(1, 1, Duration.ofSeconds(2).toNanos(), false);
        MemtableFlushPolicy.Batch newMember = new MemtableFlushPolicy.Batch(1, 1, 0, true);
        assertThat(List.of(large, many, slow, newMember))
                .allMatch(batch -> isDueAfter(Duration.ofSeconds(3), batch))
                .noneMatch(batch -> isDueAfter(Duration.ofSeconds(1), batch));
    }

    @Test
    void membersThatWriteTheSame_flushAtDifferentMoments() {
        List<Long> one = flushes(1);
        List<Long> other = flushes(2);
        assertThat(one).doesNotContainAnyElementsOf(other);
        assertThat(one).allSatisfy(commands -> assertThat(commands).isBetween(1L, LIMITS.commands()));
    }
}
