package io.lockstep.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class TrueStalenessTest {
    private static TrueStaleness.Write write(long revision, long acknowledgedNanos) {
        return new TrueStaleness.Write(revision, acknowledgedNanos);
    }

    @Test
    void nanos_responseWithEveryWrite_is0() {
        TrueStaleness staleness = new TrueStaleness(Stream.of(write(7, 10)));
        assertThat(staleness.nanos(7, 500)).isZero();
        assertThat(staleness.missingFrom(7)).isZero();
    }

    @Test
    void nanos_responseThatLacksWrites_isTheAgeOfTheOldestOne() {
        TrueStaleness staleness = new TrueStaleness(Stream.of(write(7, 10), write(8, 100), write(9, 400)));
        assertThat(staleness.nanos(7, 500)).isEqualTo(400);
        assertThat(staleness.missingFrom(7)).isEqualTo(8);
    }

    @Test
    void nanos_laterRevisionAcknowledgedEarlier_countsFromTheEarlier() {
        assertThat(new TrueStaleness(Stream.of(write(8, 450), write(9, 100))).nanos(7, 500))
                .isEqualTo(400);
    }

    @Test
    void nanos_writeAcknowledgedAfterTheRequestWasSent_doesNotCount() {
        assertThat(new TrueStaleness(Stream.of(write(8, 501))).nanos(7, 500)).isZero();
    }
}
