package io.lockstep.node.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Member 1 leads in term 7. */
class PacketLossRuleTest {
    private static final List<Long> OTHERS = List.of(2L, 3L);

    private final PacketLossRule rule = new PacketLossRule(Duration.ofNanos(10));

    @Test
    void losses_blockCommits_onlyIfTheyLeaveNoMajority() {
        rule.tick(true, 7, 0);
        assertThat(rule.blocksCommits(OTHERS, voter -> false)).isFalse();
        rule.onLoss(2, 0);
        assertThat(rule.blocksCommits(OTHERS, voter -> true)).isFalse();
        assertThat(rule.blocksCommits(OTHERS, voter -> voter != 3)).isTrue();
        rule.onLoss(3, 0);
        assertThat(rule.blocksCommits(OTHERS, voter -> true)).isTrue();
        assertThat(rule.blocksCommits(List.of(2L, 3L, 4L, 5L), voter -> true)).isFalse();
    }

    @Test
    void verdict_outlastsTheLeadership_butNotTheTermOrItsEvidence() {
        rule.tick(true, 7, 0);
        OTHERS.forEach(voter -> rule.onLoss(voter, 0));
        assertThat(blocksWithoutLeader(7, 30)).isTrue();
        assertThat(blocksWithoutLeader(7, 31)).isFalse();
        OTHERS.forEach(voter -> rule.onLoss(voter, 40));
        assertThat(blocksWithoutLeader(8, 40)).isFalse();
    }

    @Test
    void loss_onOneLink_hasTheOthersProbedWhileItIsRemembered() {
        assertThat(rule.toProbe(OTHERS)).isEmpty();
        rule.onLoss(2, 0);
        assertThat(rule.toProbe(OTHERS)).containsExactly(3L);
        rule.tick(true, 7, 31);
        assertThat(rule.toProbe(OTHERS)).isEmpty();
    }

    private boolean blocksWithoutLeader(long term, long nowNanos) {
        rule.tick(false, term, nowNanos);
        return rule.blocksCommits(OTHERS, voter -> true);
    }
}
