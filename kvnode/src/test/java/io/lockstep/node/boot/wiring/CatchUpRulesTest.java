package io.lockstep.node.boot.wiring;

import static io.lockstep.node.boot.wiring.CatchUpRules.UNKNOWN_LAG;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.boot.wiring.CatchUpRules.Contact;
import io.lockstep.node.boot.wiring.CatchUpRules.Sample;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class CatchUpRulesTest {
    private static final int HOUR = 3_600;

    /** Returns the second in which the wait ends, with an election timeout of 2 s. */
    private static int end(IntFunction<Sample> bySecond) {
        CatchUpRules rules = new CatchUpRules(Duration.ofSeconds(1), Duration.ofSeconds(2), 0);
        int second = 0;
        while (second < HOUR && rules.keepsWaiting(bySecond.apply(second), TimeUnit.SECONDS.toNanos(second), 0)) {
            second++;
        }
        return second;
    }

    @Test
    void leader_isAwaitedForAnElection_onlyIfAPeerAnswers() {
        assertThat(end(s -> new Sample(Contact.NOBODY, UNKNOWN_LAG, 0, false))).isEqualTo(2);
        assertThat(end(s -> new Sample(Contact.PEER, UNKNOWN_LAG, 0, false))).isEqualTo(6);
        assertThat(end(s -> new Sample(s <= 100 ? Contact.LEADER : Contact.PEER, HOUR - s, 0, false)))
                .isEqualTo(106);
    }

    @Test
    void log_isAwaited_whileTheLagShrinks() {
        assertThat(end(s -> new Sample(Contact.LEADER, HOUR - s, 0, false))).isEqualTo(HOUR);
        assertThat(end(s -> new Sample(Contact.LEADER, 100 + s % 3, 0, false))).isEqualTo(11);
    }

    @Test
    void snapshot_isAwaited_whileItGrows_andForItsInstallation() {
        assertThat(end(s -> new Sample(Contact.LEADER, 100 + s, s, false))).isEqualTo(HOUR);
        assertThat(end(s -> new Sample(Contact.LEADER, 100 + s, s == 0 ? 2_000_000_000 : 0, false)))
                .isEqualTo(131);
    }

    @Test
    void emptyMember_withoutLeaderOrProgress_neverStopsWaiting() {
        for (Contact contact : Contact.values()) {
            assertThat(end(s -> new Sample(contact, 100, 0, true))).isEqualTo(HOUR);
        }
    }

    @Test
    void emptyMember_thatGetsItsData_hasTheWholeTimeoutsFromThenOn() {
        assertThat(end(s -> new Sample(Contact.PEER, 100, 0, s <= 1_000))).isEqualTo(1_006);
        assertThat(end(s -> new Sample(Contact.LEADER, 100, 0, s <= 1_000))).isEqualTo(1_011);
    }

    @Test
    void snapshot_thatRestarts_isAwaitedAgain() {
        assertThat(end(s -> new Sample(Contact.LEADER, 100 + s, s % 2_000, false)))
                .isEqualTo(HOUR);
    }

    @Test
    void snapshots_thatFailOrNeverSuffice_areNoProgress() {
        assertThat(end(s -> new Sample(Contact.LEADER, 100, s % 10, false))).isEqualTo(40);
        assertThat(end(s -> new Sample(Contact.LEADER, 100 + s % 10, s % 10, false)))
                .isEqualTo(41);
    }
}
