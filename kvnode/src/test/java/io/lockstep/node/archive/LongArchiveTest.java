package io.lockstep.node.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a leader reads of an archive with a segment every ten seconds, and a base each day. */
final class LongArchiveTest {
    private static final int A_DAY = 8640;
    private static final LeaderRun CHAIN = LeaderRun.first(1, 0, 7, 0);

    private static final class Computed implements ObjectLister {
        final long segments;
        final long perRun;
        long calls;
        long names;

        Computed(long segments, long perRun) {
            this.segments = segments;
            this.perRun = perRun;
        }

        @Override
        public List<LeaderRun> chains() {
            return List.of(CHAIN);
        }

        @Override
        public List<LeaderRun> runs(LeaderRun chain) {
            return IntStream.range(0, (int) (segments / perRun))
                    .mapToObj(id -> new LeaderRun(CHAIN.chain(), 1, id * perRun * 10_000, 7, id))
                    .toList();
        }

        @Override
        public List<Listed> from(LeaderRun run, long number, int limit) {
            assertThat(limit).isLessThanOrEqualTo(PAGE);
            List<Listed> page = LongStream.range(Math.max(number, run.id() * perRun), (run.id() + 1) * perRun)
                    .mapToObj(at -> new ObjectName(
                            run, at, at * 10_000, at, (int) ((at - 1) / perRun), ObjectName.Kind.SEGMENT))
                    .flatMap(
                            name -> name.number() % A_DAY == 0 ? Stream.of(name.piece(0, true), name) : Stream.of(name))
                    .limit(limit)
                    .map(name -> new Listed(name, 1))
                    .toList();
            calls++;
            names += page.size();
            return page;
        }

        @Override
        public List<Listed> after(ObjectName name, int limit) {
            return name.kind() == ObjectName.Kind.SEGMENT
                    ? from(name.run(), name.number() + 1, limit)
                    : from(name.run(), name.number(), 2).subList(1, 2);
        }
    }

    @ParameterizedTest
    @CsvSource({"14, 14", "3650, 3650", "3650, 5"})
    void newLeader_readsAboutADayOfNames_whateverTheAge(long days, long daysPerRun) throws IOException {
        Computed archive = new Computed(days * A_DAY, daysPerRun * A_DAY);
        long now = Duration.ofDays(days).toMillis();

        ObjectName tip = new ChainTipFinder(archive, now).of(CHAIN).get(0);

        assertThat(tip.number()).isEqualTo(days * A_DAY - 1);
        assertThat(NewestBaseBackup.before(tip, 0, archive).orElseThrow().bytesSince())
                .isEqualTo(A_DAY);
        assertThat(archive.calls).isLessThan(100);

        RetentionRound expiry = new RetentionRound(
                archive,
                new RetentionRound.Leader(tip.run(), List.of(), now),
                RetentionClock.at(now, Duration.ofDays(days - 2)));
        int expired = 0;
        while (!expiry.isDone()) {
            expired += expiry.step().size();
        }
        assertThat(expired).isEqualTo(A_DAY + 1);
        assertThat(archive.names).isLessThan(6 * A_DAY);
    }
}
