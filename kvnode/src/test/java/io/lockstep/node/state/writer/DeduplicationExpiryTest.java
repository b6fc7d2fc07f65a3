package io.lockstep.node.state.writer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DeduplicationExpiryTest {
    @Test
    void writer_isDueTenMinutesAfterThisMemberSawIt_andOnlyWhileItHasARow() {
        DeduplicationExpiry expiry = new DeduplicationExpiry();
        for (long second = 0; second < 600; second++) {
            assertThat(expiry.due(new DeduplicationSummary(5 + second, 1, 9, 0), TimeUnit.SECONDS.toNanos(second)))
                    .isZero();
        }
        assertThat(expiry.due(new DeduplicationSummary(700, 1, 9, 0), TimeUnit.SECONDS.toNanos(600)))
                .isEqualTo(5);
        assertThat(expiry.due(new DeduplicationSummary(700, 650, 1, 0), TimeUnit.SECONDS.toNanos(630)))
                .isZero();
    }
}
