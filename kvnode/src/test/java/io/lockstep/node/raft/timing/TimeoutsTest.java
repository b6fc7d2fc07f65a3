package io.lockstep.node.raft.timing;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.raft.RaftConfig;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The voters 2 to 5 and the learner 6 are this member's peers. */
class TimeoutsTest implements Timeouts.Signals {
    private static final long MILLI = 1_000_000;

    private final Timeouts timeouts = withElectionTimeout(1);
    private final Set<Long> congested = new HashSet<>();
    private final Set<Long> answering = new HashSet<>();
    private long lostMillis;

    @Test
    void leaderSilence_isExtendedOnlyByTheLinkToThatLeader() {
        congested.add(2L);
        assertThat(timeouts.leaderSilenceNanos(2)).isEqualTo(16_000 * MILLI);
        assertThat(timeouts.leaderSilenceNanos(3)).isEqualTo(1_000 * MILLI);
    }

    @Test
    void lostTime_extendsAllButTheTransfer() {
        lostMillis = 3_000;
        assertThat(timeouts.leaderSilenceNanos(2)).isEqualTo(4_000 * MILLI).isEqualTo(timeouts.successorNanos());
        assertThat(timeouts.majoritySilenceNanos()).isEqualTo(3_900 * MILLI);
        assertThat(timeouts.connectionExtensionNanos(2)).isEqualTo(3_000 * MILLI);
        assertThat(timeouts.leaderSilenceNanos(0)).isEqualTo(1_000 * MILLI);
    }

    @Test
    void majoritySilence_isExtendedOnlyIfCongestedAndAnsweringVotersAreAMajority() {
        congested.addAll(Set.of(2L, 6L));
        assertThat(timeouts.majoritySilenceNanos()).isEqualTo(900 * MILLI);
        answering.add(3L);
        assertThat(timeouts.majoritySilenceNanos()).isEqualTo(15_900 * MILLI);
    }

    @Test
    void election_afterFailedTerms_doublesUpToTheCap() {
        assertThat(IntStream.of(0, 1, 2, 3, 4, 64).map(failed -> timeouts.electionMillis(failed, 0)))
                .containsExactly(1_000, 2_000, 4_000, 8_000, 8_000, 8_000);
    }

    @Test
    void election_afterASlowWrite_allowsTheVotersAsMuchWithinTheCap() {
        assertThat(timeouts.electionMillis(0, 600)).isEqualTo(1_600);
        assertThat(timeouts.electionMillis(0, 600_000)).isEqualTo(8_000);
    }

    @Test
    void election_configuredAboveTheCap_stillDoublesOnce() {
        assertThat(withElectionTimeout(50).electionMillis(0, 0)).isEqualTo(50_000);
        assertThat(withElectionTimeout(50).electionMillis(9, 0)).isEqualTo(100_000);
    }

    private Timeouts withElectionTimeout(int seconds) {
        return new Timeouts(new RaftConfig.Timing(Duration.ofMillis(100), Duration.ofSeconds(seconds)), this);
    }

    @Override
    public List<Long> otherVoters() {
        return List.of(2L, 3L, 4L, 5L);
    }

    @Override
    public long lostNanos(long peerId) {
        return lostMillis * MILLI;
    }

    @Override
    public boolean isCongestedFrom(long leaderId) {
        return congested.contains(leaderId);
    }

    @Override
    public boolean isCongestedTo(long followerId) {
        return congested.contains(followerId);
    }

    @Override
    public boolean answers(long followerId) {
        return answering.contains(followerId);
    }
}
