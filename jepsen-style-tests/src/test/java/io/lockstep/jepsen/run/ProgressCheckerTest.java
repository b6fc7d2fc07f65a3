package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.cluster.ProbeLoad;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.Intervals;
import io.lockstep.jepsen.check.Intervals.Interval;
import io.lockstep.jepsen.check.Verdict;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultProgress;
import io.lockstep.jepsen.nemesis.FaultProgress.Lease;
import io.lockstep.jepsen.nemesis.FaultProgress.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("full")
final class ProgressCheckerTest {
    private static final long BEGAN_NANOS = Duration.ofSeconds(7).toNanos();
    private static final Interval NO_PAUSE = new Interval(0, 0);
    private static final Lease KEPT = new Lease(1, false, Duration.ofSeconds(1), NO_PAUSE);
    private static final Traffic EVEN = new Traffic(1 << 20, 1 << 20, false);

    private static FaultProgress terms(FaultKind kind, long terms) {
        return new FaultProgress(kind, BEGAN_NANOS, terms, List.of(KEPT), EVEN, ProbeLoad.Result.NONE);
    }

    private static FaultProgress leases(Lease... leases) {
        return new FaultProgress(FaultKind.FROZEN_ALL, BEGAN_NANOS, 0, List.of(leases), EVEN, ProbeLoad.Result.NONE);
    }

    private static CheckResult check(FaultProgress... faults) {
        return ProgressChecker.check(List.of(faults), Intervals.NONE, 0);
    }

    @Test
    void terms_atTheLimitInEachFault_areValid() {
        FaultProgress fault = terms(FaultKind.SLOW_SYNC_ELECTION, ProgressChecker.MAX_TERMS);
        CheckResult result = check(fault, fault);

        assertThat(result.verdict()).isEqualTo(Verdict.VALID);
        assertThat(result.summary())
                .isEqualTo("2 slow faults: at most 7 terms in one, 0 of 2 leases lost, bytes compared in 2");
    }

    @Test
    void terms_aboveTheLimit_areInvalidOnlyIfAMajorityCouldVote() {
        CheckResult result = check(terms(FaultKind.SLOW_SYNC_ELECTION, 8), terms(FaultKind.FROZEN_ELECTION, 20));

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.problems()).containsExactly("slow-sync-election at 7 s: 8 terms began; the limit is 7");
    }

    @ParameterizedTest
    @CsvSource({"3, 100, VALID", "4, 0, INVALID", "0, 101, INVALID"})
    void cpuLimit_withManyTermsOrFailedCalls_isInvalid(long terms, long failed, Verdict expected) {
        ProbeLoad.Result probes =
                new ProbeLoad.Result(2_000, failed, "", 0, Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO);

        assertThat(check(new FaultProgress(FaultKind.CPU_ALL, 0, terms, List.of(KEPT), EVEN, probes))
                        .verdict())
                .isEqualTo(expected);
    }

    @Test
    void lease_lostWhileItsHolderKeptTrying_isInvalidEvenWithoutAMajority() {
        CheckResult result = check(leases(KEPT, new Lease(2, true, Duration.ofMillis(3_500), NO_PAUSE)));

        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.problems())
                .containsExactly("frozen-all at 7 s: n2's client lost its lease of 10 s, although it tried to renew it"
                        + " at least every 3500 ms");
    }

    @Test
    void lease_lostByAStalledHolder_provesNothing() {
        Lease stalled = new Lease(2, true, Duration.ofSeconds(6), NO_PAUSE);

        assertThat(check(leases(KEPT, stalled)).verdict()).isEqualTo(Verdict.VALID);
        assertThat(check(leases(stalled)).verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({
        "26, 16, 0, false, VALID",
        "27, 16, 0, false, INVALID",
        "42, 16, 1, false, VALID",
        "43, 16, 1, false, INVALID",
        "99, 16, 0, true, VALID",
        "99, 0, 0, false, VALID"
    })
    void bytes_toTheSlowMember_areBoundedByThoseToAHealthyOne(
            long slowMiB, long healthyMiB, long terms, boolean snapshot, Verdict expected) {
        Traffic traffic = new Traffic(slowMiB << 20, healthyMiB << 20, snapshot);

        assertThat(check(new FaultProgress(
                                FaultKind.THIN_FOLLOWER, 0, terms, List.of(KEPT), traffic, ProbeLoad.Result.NONE))
                        .verdict())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "MTU_LEADER, 10, 0, VALID",
        "MTU_LEADER, 10, 10, VALID",
        "MTU_LEADER, 11, 0, INVALID",
        "MTU_LEADER, 11, 2, UNKNOWN",
        "FROZEN_ALL, 11, 0, VALID"
    })
    void pause_ofTheBestMajority_isBounded(FaultKind kind, long seconds, long starvedSeconds, Verdict expected) {
        List<Lease> leases = LongStream.of(60, 1, seconds)
                .mapToObj(pause -> new Lease(1, false, Duration.ZERO, new Interval(0, TimeUnit.SECONDS.toNanos(pause))))
                .toList();
        CheckResult result = ProgressChecker.check(
                List.of(new FaultProgress(kind, 0, 1, leases, EVEN, ProbeLoad.Result.NONE)),
                Intervals.of(0, TimeUnit.SECONDS.toNanos(starvedSeconds)),
                0);

        assertThat(result.verdict()).isEqualTo(expected);
        assertThat(result.isOnlyTooBusy()).isEqualTo(expected == Verdict.UNKNOWN);
    }
}
