package io.lockstep.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.nemesis.LeaseSurvey.LeasedKey;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class LeaseSurveyTest {
    private static final LeasedKey PLAIN = new LeasedKey("leader", 0xa1, 1);

    @Test
    void holders_ofAnElectionWithDecimalLeases_isTheOldestCandidate() {
        LeasedKey leader = new LeasedKey("election/e/255", 255, 4);
        LeasedKey waiter = new LeasedKey("election/e/171", 171, 5);

        assertThat(new LeaseSurvey(5, List.of(waiter, leader)).holders()).containsExactly(leader);
    }

    @Test
    void holders_ofLocks_areTheOldestKeyOfEach() {
        List<LeasedKey> keys = List.of(
                PLAIN,
                new LeasedKey("ink/a1", 0xa1, 5),
                new LeasedKey("ink/b2", 0xb2, 4),
                new LeasedKey("pen/a1", 0xa1, 6));

        assertThat(new LeaseSurvey(2, keys).holders())
                .extracting(LeasedKey::name)
                .containsExactly("ink/b2", "pen/a1");
    }

    @Test
    void holders_withoutLocks_areAllLeasedKeys() {
        assertThat(new LeaseSurvey(2, List.of(PLAIN)).holders()).containsExactly(PLAIN);
    }
}
