package io.lockstep.node.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.raft.leadership.StallRules.Verdict;
import io.lockstep.node.raft.leadership.StallRules.Voters;
import io.lockstep.node.raft.leadership.StallRules.Work;
import io.lockstep.node.raft.timing.ProgressMonitor.Level;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StallRulesTest {
    private static Verdict judge(Work work, Level level, int voters, int sound) {
        return StallRules.judge(Verdict.HEALTHY, Map.of(work, level), new Voters(voters, sound));
    }

    @Test
    void work_overdueWhileAMajorityIsHealthy_abstains() {
        for (Work work : Work.values()) {
            assertThat(judge(work, Level.OVERDUE, 3, 2)).isEqualTo(new Verdict(work.trouble, true, true));
            assertThat(judge(work, Level.SLOW, 3, 2)).isEqualTo(Verdict.HEALTHY);
        }
    }

    @Test
    void log_lagging_handsOverToAHealthyMajorityAndKeepsServing() {
        assertThat(judge(Work.LOG, Level.LAGGING, 3, 2)).isEqualTo(new Verdict("", true, false));
        assertThat(judge(Work.LOG, Level.LAGGING, 3, 1)).isEqualTo(Verdict.HEALTHY);
    }

    @Test
    void log_overdueWhereNobodyCanDoBetter_changesNothing() {
        assertThat(judge(Work.LOG, Level.OVERDUE, 1, 0)).isEqualTo(Verdict.HEALTHY);
        assertThat(judge(Work.LOG, Level.OVERDUE, 3, 0)).isEqualTo(Verdict.HEALTHY);
        assertThat(judge(Work.LOG, Level.OVERDUE, 3, 1)).isEqualTo(Verdict.HEALTHY);
        assertThat(judge(Work.LOG, Level.OVERDUE, 5, 2)).isEqualTo(Verdict.HEALTHY);
    }

    @Test
    void log_hungWhereNobodyCanDoBetter_isOnlyReported() {
        assertThat(judge(Work.LOG, Level.HUNG, 1, 0)).isEqualTo(new Verdict(Work.LOG.trouble, false, false));
    }

    @Test
    void apply_stuckWhileTheOthersNeedThisLog_handsOverAndKeepsVoting() {
        assertThat(judge(Work.APPLY, Level.OVERDUE, 3, 1)).isEqualTo(new Verdict(Work.APPLY.trouble, true, false));
    }

    @Test
    void apply_waitingForTheLog_namesTheLog() {
        Map<Work, Level> both = Map.of(Work.APPLY, Level.HUNG, Work.LOG, Level.OVERDUE);
        assertThat(StallRules.judge(Verdict.HEALTHY, both, new Voters(3, 2)).trouble())
                .isEqualTo(Work.LOG.trouble);
    }

    @Test
    void stalledMember_whenTheOthersFailToo_takesPartAgain() {
        Verdict aside = judge(Work.LOG, Level.OVERDUE, 3, 2);
        assertThat(StallRules.judge(aside, Map.of(Work.LOG, Level.OVERDUE), new Voters(3, 1)))
                .isEqualTo(new Verdict(Work.LOG.trouble, false, false));
    }
}
