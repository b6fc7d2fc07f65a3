package io.lockstep.node.rpc.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RepeatedEventCounterTest {
    private static final long WINDOW = RepeatedEventCounter.WINDOW_NANOS;

    private final RepeatedEventCounter counter = new RepeatedEventCounter("others", 2);

    @Test
    void events_repeatedOrBeyondTheLimit_areCountedUntilTheWindowEnds() {
        assertThat(Stream.of("a", "a", "b", "c", "a", "d", "c").filter(event -> counter.add(event, 5)))
                .containsExactly("a", "b");
        assertThat(counter.add("a", WINDOW)).isFalse();

        assertThat(counter.due(WINDOW + 4)).isEmpty();
        assertThat(counter.due(WINDOW + 5))
                .containsExactly("a (3 more in the last minute)", "others (3 more in the last minute)");
        assertThat(counter.add("c", WINDOW + 6)).isTrue();
    }

    @Test
    void close_reportsTheCounts_andLaterEventsAreLogged() {
        counter.add("a", 0);
        counter.add("a", 0);

        assertThat(counter.close()).containsExactly("a (1 more in the last minute)");
        assertThat(List.of("a", "a")).allMatch(event -> counter.add(event, 1));
    }
}
