package io.lockstep.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.ReadPath;
import io.lockstep.charts.Point;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the analysis of made-up histories. Times are in milliseconds since the start of the time line. */
@Tag("full")
final class SampleAnalyzerTest {
    private static final long ORIGIN_NANOS = 5_000_000_000L;
    private static final InjectedFault PARTITION =
            new InjectedFault(InjectedFault.Kind.PARTITION, 1, at(2_000), at(2_100), at(6_000), at(6_100));

    private final List<CallSample> samples = new ArrayList<>();

    private static long at(long millis) {
        return ORIGIN_NANOS + millis * 1_000_000;
    }

    private void write(ConsistencyOrAckLevel level, int sequence, long sent, long acknowledged, long revision) {
        samples.add(new CallSample(
                level,
                2,
                sequence,
                0,
                at(sent),
                at(acknowledged),
                CallSample.Result.ANSWERED,
                revision,
                0,
                ReadPath.READ_PATH_UNSET,
                0));
    }

    private void read(ConsistencyOrAckLevel level, int node, long sent, long revision, long provenMillis) {
        samples.add(new CallSample(
                level,
                node,
                0,
                0,
                at(sent),
                at(sent + 3),
                CallSample.Result.ANSWERED,
                revision,
                provenMillis,
                ReadPath.READ_PATH_STALE,
                0));
    }

    private LabResults run(Map<ConsistencyOrAckLevel, Set<String>> found) {
        Observations observed = new Observations(ORIGIN_NANOS, at(10_000), List.of(PARTITION), samples, found, 0);
        LabResults.Sales none = new LabResults.Sales(0, 0, 0, 0, 0);
        return SampleAnalyzer.of(
                observed,
                new LabResults.RunMetadata("kv lab", false, Map.of(), List.of()),
                new LabResults.ShopFigures(1, 1, none, none));
    }

    private LabResults run() {
        return run(Map.of());
    }

    @Test
    void trueStaleness_acceptedWrite_hasNoRevisionAndDoesNotCount() {
        write(ConsistencyOrAckLevel.ACCEPTED, 0, 0, 100, 0);
        read(ConsistencyOrAckLevel.STALE, 1, 500, -1, 0);
        assertThat(run().read(ConsistencyOrAckLevel.STALE).maxTrueMillis()).isZero();
    }

    @Test
    void proof_responseStalerThanProven_isAViolation() {
        write(ConsistencyOrAckLevel.QUORUM, 0, 0, 100, 8);
        read(ConsistencyOrAckLevel.STALE, 1, 500, 7, 400);
        read(ConsistencyOrAckLevel.STALE, 1, 500, 7, 399);
        read(ConsistencyOrAckLevel.STALE, 1, 500, 7, CallSample.UNPROVEN);
        LabResults results = run();
        assertThat(results.proof().compared()).isEqualTo(2);
        assertThat(results.proof().violations()).isEqualTo(1);
        assertThat(results.proof().unproven()).isEqualTo(1);
        assertThat(results.read(ConsistencyOrAckLevel.STALE).broken()).isEqualTo(1);
        assertThat(results.read(ConsistencyOrAckLevel.STALE).stalestProven()).contains(new Point(400, 400));
        assertThat(LabPage.of(results)).contains("1 of them were STALER than they had proven");
    }

    @Test
    void promises_brokenOnes_areCounted() {
        write(ConsistencyOrAckLevel.QUORUM, 0, 0, 100, 8);
        read(ConsistencyOrAckLevel.LINEARIZABLE, 1, 500, 7, 0);
        read(ConsistencyOrAckLevel.BOUNDED, 1, 601, 7, 1_000);
        read(ConsistencyOrAckLevel.BOUNDED, 1, 600, 7, 1_000);
        samples.add(new CallSample(
                ConsistencyOrAckLevel.SESSION,
                1,
                0,
                9,
                at(500),
                at(501),
                CallSample.Result.ANSWERED,
                8,
                CallSample.UNPROVEN,
                ReadPath.READ_PATH_MIN_REVISION,
                0));
        LabResults results = run();
        assertThat(results.read(ConsistencyOrAckLevel.LINEARIZABLE).broken()).isEqualTo(1);
        assertThat(results.read(ConsistencyOrAckLevel.BOUNDED).broken()).isEqualTo(1);
        assertThat(results.read(ConsistencyOrAckLevel.SESSION).broken()).isEqualTo(1);
    }

    @Test
    void losses_acknowledgedKeyThatIsNotFound_isLost() {
        write(ConsistencyOrAckLevel.ACCEPTED, 0, 100, 110, 0);
        write(ConsistencyOrAckLevel.ACCEPTED, 1, 200, 210, 0);
        write(ConsistencyOrAckLevel.QUORUM, 0, 100, 110, 5);
        samples.add(new CallSample(
                ConsistencyOrAckLevel.QUORUM,
                2,
                1,
                0,
                at(300),
                at(1_300),
                CallSample.Result.TIMED_OUT,
                0,
                CallSample.UNPROVEN,
                ReadPath.READ_PATH_UNSET,
                0));
        LabResults results = run(Map.of(
                ConsistencyOrAckLevel.ACCEPTED, Set.of("lab/accepted/2/1"),
                ConsistencyOrAckLevel.QUORUM, Set.of("lab/quorum/2/0", "lab/quorum/2/1")));
        assertThat(results.write(ConsistencyOrAckLevel.ACCEPTED).lost()).isEqualTo(1);
        assertThat(results.write(ConsistencyOrAckLevel.QUORUM).lost()).isZero();
        assertThat(results.write(ConsistencyOrAckLevel.QUORUM).unacknowledgedFound())
                .isEqualTo(1);
    }

    @Test
    void minority_countsCallsOfTheLoneMemberWithinThePartitionOnly() {
        read(ConsistencyOrAckLevel.STALE, 1, 2_050, 7, 0); // not yet in force
        read(ConsistencyOrAckLevel.STALE, 1, 2_200, 7, 0);
        read(ConsistencyOrAckLevel.STALE, 2, 2_200, 7, 0); // another member
        read(ConsistencyOrAckLevel.STALE, 1, 5_100, 7, 0); // its deadline is after the end of the partition
        LabResults results = run();
        assertThat(results.cutOffNode()).isEqualTo(1);
        assertThat(results.read(ConsistencyOrAckLevel.STALE).minority()).isEqualTo(new LabResults.Share(1, 1));
    }

    @Test
    void response_afterTheClientGaveUp_isNoResponseToIt() {
        samples.add(new CallSample(
                ConsistencyOrAckLevel.STALE,
                1,
                0,
                0,
                at(500),
                at(1_501),
                CallSample.Result.ANSWERED,
                7,
                10,
                ReadPath.READ_PATH_STALE,
                0));
        LabResults results = run();
        assertThat(results.read(ConsistencyOrAckLevel.STALE).all()).isEqualTo(new LabResults.Share(1, 0));
        assertThat(results.proof().compared()).isEqualTo(1);
    }

    @Test
    void standstill_isTheLongestGapBetweenAcknowledgementsAtTheOthers() {
        write(ConsistencyOrAckLevel.QUORUM, 0, 1_900, 1_950, 5);
        write(ConsistencyOrAckLevel.QUORUM, 1, 2_900, 3_450, 6);
        write(ConsistencyOrAckLevel.QUORUM, 2, 3_400, 4_900, 7);
        assertThat(run().standstill().partitionMillis()).contains(1_500.0);
    }

    @Test
    void samplesBeforeTheTimeLine_areNoFigures() {
        read(ConsistencyOrAckLevel.STALE, 1, -10, 7, 0);
        assertThat(run().read(ConsistencyOrAckLevel.STALE).all()).isEqualTo(new LabResults.Share(0, 0));
    }
}
