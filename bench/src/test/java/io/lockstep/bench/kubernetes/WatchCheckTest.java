package io.lockstep.bench.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.WatchResponse;
import org.junit.jupiter.api.Test;

class WatchCheckTest {
    private final WatchCheck check = new WatchCheck("/pods");

    private static WatchResponse event(long revision, long version) {
        WatchResponse.Builder response = WatchResponse.newBuilder();
        response.addEventsBuilder().getKvBuilder().setModRevision(revision).setVersion(version);
        return response.build();
    }

    private static WatchResponse progress(long revision) {
        WatchResponse.Builder response = WatchResponse.newBuilder();
        response.getHeaderBuilder().setRevision(revision);
        return response.build();
    }

    @Test
    void event_beforeOrAfterItsResponse_isMatched() {
        check.received(event(2, 1));
        check.acknowledged(2);
        check.acknowledged(5);
        assertThat(check.isComplete()).isFalse();

        check.received(event(5, 1));

        assertThat(check.isComplete()).isTrue();
        assertThat(check.matched()).isEqualTo(2);
    }

    @Test
    void write_thatALaterEventPasses_isMissed() {
        check.acknowledged(2);
        assertThatThrownBy(() -> check.received(event(3, 1)))
                .hasMessage("the watcher of /pods missed the event of revision 2");
    }

    @Test
    void write_thatAProgressNotificationHasPassed_isMissed() {
        check.received(progress(2));
        assertThatThrownBy(() -> check.acknowledged(2)).hasMessageContaining("missed the event of revision 2");
    }

    @Test
    void event_repeated_fails() {
        check.received(event(2, 1));
        assertThatThrownBy(() -> check.received(event(2, 1))).hasMessageContaining("late or repeated");
    }

    @Test
    void update_withoutThePreviousValue_fails() {
        assertThatThrownBy(() -> check.received(event(3, 2))).hasMessageContaining("lacks prev_kv");
    }
}
