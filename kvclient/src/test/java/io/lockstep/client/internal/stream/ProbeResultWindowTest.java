package io.lockstep.client.internal.stream;

import static io.lockstep.client.ConnectionState.CONNECTED;
import static io.lockstep.client.ConnectionState.DISCONNECTED;
import static io.lockstep.client.ConnectionState.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.ConnectionState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ProbeResultWindowTest {
    private final ProbeResultWindow window = new ProbeResultWindow();

    private Optional<ConnectionState> after(ConnectionState... results) {
        List.of(results).forEach(window::add);
        return window.state();
    }

    @Test
    void state_leaderDiesAndAnotherIsElected_staysConnected() {
        for (ConnectionState result : List.of(CONNECTED, DISCONNECTED, NO_LEADER, NO_LEADER, CONNECTED)) {
            assertThat(after(result)).contains(CONNECTED);
        }
    }

    @Test
    void state_outageLasts_isTheBestOfFourRoundsAndRecoversAtOnce() {
        assertThat(after(CONNECTED, DISCONNECTED, NO_LEADER, DISCONNECTED, DISCONNECTED))
                .contains(NO_LEADER);
        assertThat(after(DISCONNECTED, DISCONNECTED)).contains(DISCONNECTED);
        assertThat(after(CONNECTED)).contains(CONNECTED);
    }

    @Test
    void state_firstRoundsFail_isUnknownUntilTheFourth() {
        assertThat(after(DISCONNECTED, DISCONNECTED, DISCONNECTED)).isEmpty();
        assertThat(after(DISCONNECTED)).contains(DISCONNECTED);
    }
}
