package io.lockstep.node.raft.timing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class CpuPressureTest {
    private final CpuPressure cpu = new CpuPressure();

    @Test
    void commits_waitForAShortMember_onlyIfItLeadsOrTheMajorityNeedsIt() {
        cpu.onReports(Map.of(2L, 70, 3L, 0));
        assertThat(cpu.delaysCommits(1)).isFalse();
        assertThat(cpu.delaysCommits(2)).isTrue();
        cpu.onReports(Map.of(2L, 70));
        assertThat(cpu.delaysCommits(1)).isTrue();
    }

    @Test
    void timeouts_ofAPeerThatNeverRuns_growUpToACap() {
        cpu.onReports(Map.of(2L, 100, 3L, 0));
        assertThat(cpu.extensionNanos(2)).isEqualTo(3_000_000_000L);
    }
}
