package io.lockstep.node.raft.timing;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.raft.timing.ProgressMonitor.Level;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The timeout is 20 ticks, so a step is slow after 5. */
class ProgressMonitorTest {
    private final ProgressMonitor monitor = new ProgressMonitor(20 * ProgressMonitor.TICK_MILLIS);
    private final StepTracker tracker = new StepTracker();
    private final Set<Level> seen = EnumSet.noneOf(Level.class);
    private Level level = Level.HEALTHY;

    private Level waits(long ticks) {
        return pass(ticks, false);
    }

    private Level pass(long ticks, boolean computes) {
        for (long tick = 0; tick < ticks; tick++) {
            level = monitor.tick(tracker.stepCounter(), computes);
            seen.add(level);
        }
        return level;
    }

    private void steps(int count, int ticksEach) {
        for (int step = 0; step < count; step++) {
            tracker.run(() -> waits(ticksEach));
        }
    }

    @Test
    void work_idleOrAlwaysBusyWithQuickSteps_isHealthy() {
        waits(1_000);
        steps(1_000, 4);
        assertThat(seen).containsExactly(Level.HEALTHY);
    }

    @Test
    void step_thatWaits_becomesSlowThenOverdueThenHung() {
        tracker.begin();
        assertThat(waits(5)).isEqualTo(Level.HEALTHY);
        assertThat(waits(15)).isEqualTo(Level.SLOW);
        assertThat(waits(1)).isEqualTo(Level.OVERDUE);
        assertThat(waits(ProgressMonitor.HUNG_TICKS)).isEqualTo(Level.HUNG);
    }

    @Test
    void hungStep_ends_isHealthyAfterATimeoutWithoutFurtherWork() {
        steps(1, 500);
        assertThat(waits(1)).isEqualTo(Level.OVERDUE);
        assertThat(waits(20)).isEqualTo(Level.HEALTHY);
        seen.clear();
        steps(1, 2);
        assertThat(seen).containsExactly(Level.HEALTHY);
    }

    @Test
    void slowSteps_inARow_lagUntilOneIsQuick() {
        steps(10, 8);
        assertThat(level).isEqualTo(Level.LAGGING);
        steps(1, 0);
        assertThat(waits(1)).isEqualTo(Level.SLOW);
        assertThat(seen).doesNotContain(Level.OVERDUE, Level.HUNG);
    }

    @Test
    void overdueSteps_inARow_stayOverdueBetweenThem() {
        steps(2, 30);
        seen.clear();
        steps(5, 30);
        assertThat(seen).containsExactly(Level.OVERDUE);
    }

    @Test
    void slowSteps_withQuickOnesBetween_areNeverOverdue() {
        for (int round = 0; round < 100; round++) {
            steps(2, 15);
            steps(1, 0);
        }
        assertThat(seen).containsExactly(Level.HEALTHY, Level.SLOW);
    }

    @Test
    void longStep_thatComputesNowAndThenOnAStarvedMachine_isNeverOverdue() {
        tracker.begin();
        for (int slice = 0; slice < 1_000; slice++) {
            pass(1, true);
            waits(19);
        }
        assertThat(seen).containsExactly(Level.HEALTHY, Level.SLOW);
    }

    @Test
    void longStep_mayWaitAsLongAsItHasComputed() {
        tracker.begin();
        pass(600, true);
        assertThat(waits(600)).isEqualTo(Level.HEALTHY);
        assertThat(waits(21)).isEqualTo(Level.OVERDUE);
    }

    @Test
    void step_thatComputesForever_isOverdue() {
        tracker.begin();
        assertThat(pass(ProgressMonitor.MAX_COMPUTING_TICKS, true)).isEqualTo(Level.HEALTHY);
        assertThat(pass(21, true)).isEqualTo(Level.OVERDUE);
    }
}
