package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DialBackoffTest {
    private static final long MILLI = 1_000_000;

    private final DialBackoff backoff = new DialBackoff(0);

    @Test
    void refusals_howeverMany_delayTheNextAttemptByHalfASecond() {
        for (int refusal = 0; refusal < 100; refusal++) {
            backoff.onStreamEnded(true, 0);
        }

        assertThat(backoff.isDue(499 * MILLI)).isFalse();
        assertThat(backoff.isDue(500 * MILLI)).isTrue();
    }

    @Test
    void hurry_endsThePauseAfterAFailure_butNotAfterARefusal() {
        backoff.onStreamEnded(true, 0);
        backoff.hurry(MILLI);
        assertThat(backoff.isDue(MILLI)).isFalse();

        backoff.onDialFailed(MILLI);
        assertThat(backoff.isDue(MILLI)).isFalse();
        backoff.hurry(MILLI);
        assertThat(backoff.isDue(MILLI)).isTrue();
    }
}
