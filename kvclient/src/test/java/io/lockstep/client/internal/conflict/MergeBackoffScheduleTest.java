package io.lockstep.client.internal.conflict;

import static io.lockstep.client.internal.conflict.MergeBackoffSchedule.FIRST_PAUSE_NANOS;
import static io.lockstep.client.internal.conflict.MergeBackoffSchedule.MAX_KEYS;
import static io.lockstep.client.internal.conflict.MergeBackoffSchedule.MAX_PAUSE_NANOS;
import static io.lockstep.client.internal.conflict.MergeBackoffSchedule.MEMORY_NANOS;
import static io.lockstep.client.internal.conflict.MergeBackoffSchedule.REWIND_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MergeBackoffScheduleTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final ByteString OTHER = ByteString.copyFromUtf8("other");

    private final MergeBackoffSchedule schedule = new MergeBackoffSchedule(() -> 1);

    @Test
    void conflict_soonAfterAMerge_waitsButALaterOneDoesNot() {
        assertThat(schedule.admit(KEY, 0)).isTrue();
        schedule.closed(KEY, 0);

        assertThat(schedule.admit(KEY, 10)).isFalse();
        assertThat(schedule.admit(OTHER, 10)).isTrue();
        assertThat(schedule.admit(KEY, 20)).isFalse();
        assertThat(schedule.takeDue(5, FIRST_PAUSE_NANOS + 9)).isEmpty();
        assertThat(schedule.takeDue(5, FIRST_PAUSE_NANOS + 10)).containsExactly(KEY);
        assertThat(schedule.admit(KEY, MEMORY_NANOS + 1)).isTrue();
    }

    @Test
    void pause_afterEachFailure_doublesUpToItsLimit() {
        List<Long> pausesMillis = new ArrayList<>();
        long now = 0;
        for (int failure = 0; failure < 9; failure++) {
            schedule.failed(KEY, true, now);
            long pause = schedule.idleNanos(Long.MAX_VALUE, now);
            pausesMillis.add(pause / 1_000_000);
            now += pause;
            assertThat(schedule.takeDue(5, now)).containsExactly(KEY);
        }

        assertThat(pausesMillis).containsExactly(50L, 100L, 200L, 400L, 800L, 1_600L, 3_200L, 5_000L, 5_000L);
    }

    @Test
    void pause_ofTwoSites_differsByTheirJitter() {
        MergeBackoffSchedule slow = new MergeBackoffSchedule(() -> 1.5);
        slow.failed(KEY, false, 0);

        assertThat(slow.idleNanos(MAX_PAUSE_NANOS, 0)).isEqualTo(FIRST_PAUSE_NANOS * 3 / 2);
    }

    @Test
    void mistakes_inARow_areReportedOnce() {
        assertThat(schedule.failed(KEY, false, 0)).isFalse();
        assertThat(schedule.failed(KEY, true, 1)).isTrue();
        assertThat(schedule.failed(KEY, false, 2)).isFalse();
        assertThat(schedule.failed(KEY, true, 3)).isFalse();
        schedule.closed(KEY, 4);

        assertThat(schedule.failed(KEY, true, 5)).isTrue();
    }

    @Test
    void schedule_whenFull_asksForOneRewindLater() {
        for (int key = 0; key <= MAX_KEYS; key++) {
            schedule.failed(ByteString.copyFromUtf8("key" + key), true, 0);
        }

        assertThat(schedule.takeDue(2 * MAX_KEYS, MAX_PAUSE_NANOS)).hasSize(MAX_KEYS);
        assertThat(schedule.takeRewind(REWIND_NANOS - 1)).isFalse();
        assertThat(schedule.takeRewind(REWIND_NANOS)).isTrue();
        assertThat(schedule.takeRewind(REWIND_NANOS)).isFalse();
    }
}
