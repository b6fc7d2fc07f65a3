package io.lockstep.node.serve.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.proto.site.SiteRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OverlappingReadRoundsTest {
    private static final long MILLI = 1_000_000;

    private final SimulatedReads reads = new SimulatedReads(ReadLimits.of(Duration.ofSeconds(1)));

    @BeforeEach
    void membersAreFar() {
        reads.learnLongRounds();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8, 200})
    void readers_roundTripOf150Millis_waitAboutOneRoundTrip(int readers) {
        List<WaitingRead> open = new ArrayList<>();
        List<Integer> askedMillis = new ArrayList<>();
        LongSummaryStatistics waits = new LongSummaryStatistics();
        int answered = 0;
        for (int millis = 0; millis < 5_000; millis++) {
            reads.nowNanos += MILLI;
            if (millis % 20 == 0) {
                reads.settle();
            }
            while (answered < askedMillis.size() && askedMillis.get(answered) + 150 <= millis) {
                reads.answer(reads.begun.get(answered++), 0);
            }
            open.stream()
                    .filter(WaitingRead::hasEnded)
                    .forEach(read -> waits.accept(reads.nowNanos - read.arrivedNanos));
            open.removeIf(WaitingRead::hasEnded);
            while (open.size() < readers) {
                open.add(reads.read());
            }
            while (askedMillis.size() < reads.begun.size()) {
                askedMillis.add(millis);
            }
        }
        assertThat(waits.getAverage() / MILLI).isBetween(150.0, 1.2 * 150);
    }

    @Test
    void response_ofAnEarlierRound_servesNoLaterRead() {
        WaitingRead first = reads.read();
        WaitingRead second = reads.read();
        assertThat(reads.begun).hasSize(2);
        reads.answer(reads.begun.get(0), 0);
        assertThat(first.response).isCompleted();
        assertThat(second.response).isNotDone();
        assertThat(reads.proven).containsExactly(reads.begun.get(0).begun);
    }

    @Test
    void round_failsOrTimesOut_othersStayInFlight() {
        WaitingRead lost = reads.read();
        reads.pass(1_000);
        WaitingRead failed = reads.read();
        WaitingRead healthy = reads.read();
        reads.fail(reads.begun.get(1));
        reads.pass(600);
        List.copyOf(reads.begun.subList(0, 3)).forEach(round -> reads.answer(round, 0));
        assertThat(healthy.response).isCompleted();
        assertThat(reads.rounds.inFlight().flatMap(round -> round.reads.stream()))
                .containsExactly(failed, lost);
    }

    @Test
    void rounds_whileCpuIsShort_doNotOverlap_andMayTakeLonger() {
        reads.rounds.cpuPressure(true, 2_000 * MILLI);
        WaitingRead first = reads.read();
        reads.read();
        reads.pass(3_000);
        assertThat(reads.begun).hasSize(1);
        reads.answer(reads.begun.get(0), 0);
        assertThat(first.response).isCompleted();
    }

    @Test
    void leadershipChanged_abandonsEveryRound() {
        List<WaitingRead> all = List.of(reads.read(), reads.read());
        reads.changeLeader();
        reads.answer(reads.begun.get(0), 0);
        reads.answer(reads.begun.get(1), 0);
        assertThat(all).noneMatch(WaitingRead::hasEnded);
        reads.answer(reads.begun.get(2), 0);
        assertThat(all).allMatch(WaitingRead::hasEnded);
    }

    @Test
    void rounds_leaderIsSilent_areBounded() {
        for (int i = 0; i < 60; i++) {
            reads.read();
            reads.pass(20);
        }
        assertThat(reads.begun).hasSize(RoundsInFlight.MAX_ROUNDS);
    }

    @Test
    void rounds_fastNetworkWithAStall_doNotOverlap() {
        reads.read();
        reads.answer(reads.newest(), 0);
        reads.read();
        reads.pass(500);
        reads.answer(reads.newest(), 0);
        reads.read();
        reads.read();
        reads.pass(500);
        assertThat(reads.rounds.inFlight()).hasSize(1);
    }

    @Test
    void standby_answersOutOfOrder_eachReadWaitsForItsOwnRevision() {
        reads.changeSite(
                SiteRecord.newBuilder().setRole(SiteRecord.Role.FOLLOWS).build());
        WaitingRead first = reads.read();
        WaitingRead second = reads.read();
        for (int i = 1; i >= 0; i--) {
            reads.answer(reads.begun.get(i), 0);
            reads.answer(Objects.requireNonNull(reads.begun.get(i).ofSource()), new ReadPosition(0, 5 + i));
        }
        reads.publish(1, 5);
        assertThat(first.response).isCompleted();
        assertThat(second.response).isNotDone();
        assertThat(reads.proven).containsExactly(reads.begun.get(0).begun);
        reads.publish(2, 6);
        assertThat(second.response).isCompleted();
    }
}
