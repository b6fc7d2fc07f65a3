package io.lockstep.node.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.raft.RaftLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotTriggerTest {
    private static final RaftLimits LIMITS = RaftLimits.DEFAULTS.withSnapshotsEvery(1_000, 10);

    private final List<Long> waitedFor = new ArrayList<>();
    private boolean someoneIsBehind;
    private int requests;
    private final SnapshotTrigger trigger = new SnapshotTrigger(
            LIMITS,
            index -> {
                waitedFor.add(index);
                return someoneIsBehind;
            },
            () -> requests++);

    private void apply(int entries, int bytesEach) {
        for (int entry = 0; entry < entries; entry++) {
            trigger.count(bytesEach);
            trigger.check();
        }
    }

    @Test
    void check_enoughEntriesOrBytes_asksOnceUntilItIsSaved() {
        apply(9, 1);
        assertThat(requests).isZero();
        apply(30, 1);
        assertThat(requests).isEqualTo(1);
        trigger.finished();
        apply(1, 1_000);
        assertThat(requests).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 10", "1, 1, 8", "2, 1, 7", "0, 200, 5", "2, 200, 4"})
    void check_eachOfThreeMembers_startsAtItsOwnEntry_andKeepsTheInterval(int place, int bytesEach, int first) {
        trigger.stagger(place / 3.0);
        apply(first - 1, bytesEach);
        assertThat(requests).isZero();
        apply(1, bytesEach);
        assertThat(requests).isEqualTo(1);

        trigger.finished();
        apply(9, 1);
        assertThat(requests).isEqualTo(1);
    }

    @Test
    void check_memberOnItsWayToTheNewestSnapshot_isWaitedFor() {
        trigger.resume(70, 0, 0);
        someoneIsBehind = true;
        apply(50, 1);
        assertThat(requests).isZero();
        assertThat(waitedFor).containsOnly(70L);
        someoneIsBehind = false;
        apply(1, 1);
        assertThat(requests).isEqualTo(1);
        trigger.saving(121);
        trigger.finished();
        waitedFor.clear();
        apply(10, 1);
        assertThat(waitedFor).containsOnly(121L);
    }

    @Test
    void check_memberThatTakesTooLong_isNotWaitedForAnyLonger() {
        someoneIsBehind = true;
        apply(10 * SnapshotTrigger.MAX_DELAY_FACTOR - 1, 1);
        assertThat(requests).isZero();
        apply(1, 1);
        assertThat(requests).isEqualTo(1);
    }
}
