package io.lockstep.node.state.writer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ForgettingTest {
    @Test
    void writer_isDueTenMinutesAfterThisMemberSawIt_andOnlyWhileItHasARow() {
        Forgetting forgetting = new Forgetting();
        for (long second = 0; second < 600; second++) {
            assertThat(forgetting.due(new WriterSummary(5 + second, 1, 9, 0), TimeUnit.SECONDS.toNanos(second)))
                    .isZero();
        }
        assertThat(forgetting.due(new WriterSummary(700, 1, 9, 0), TimeUnit.SECONDS.toNanos(600)))
                .isEqualTo(5);
        assertThat(forgetting.due(new WriterSummary(700, 650, 1, 0), TimeUnit.SECONDS.toNanos(630)))
                .isZero();
    }
}
