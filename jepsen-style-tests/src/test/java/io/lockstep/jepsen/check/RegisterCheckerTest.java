package io.lockstep.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Response;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("full")
final class RegisterCheckerTest {
    private static final Action READ = new Action.Read("k", Consistency.LINEARIZABLE);
    private static final Response DONE = new Response(3, true, List.of());
    private static final Response REFUSED = new Response(2, false, List.of());

    private final HistoryFixture store = new HistoryFixture();

    private CheckResult check(Duration budget) {
        return new RegisterChecker(budget).check(store.history, 0);
    }

    /** The key holds 1. */
    static Stream<Arguments> lies() {
        Map<String, Optional<String>> another = Map.of("k", Optional.of("0"));
        return Stream.of(
                Arguments.of(READ, DONE),
                Arguments.of(new Action.CompareAndSet("k", "0", "2"), DONE),
                Arguments.of(new Action.CompareAndSet("k", "0", "2"), REFUSED),
                Arguments.of(new Action.Transact(another, Map.of("k", "2")), DONE),
                Arguments.of(new Action.Transact(another, Map.of("l", "2")), DONE),
                Arguments.of(new Action.Transact(another, Map.of("l", "2")), REFUSED));
    }

    @ParameterizedTest
    @MethodSource("lies")
    void check_responseThatTheKeyCannotHaveGiven_isInvalid(Action action, Response response) {
        store.run(new Action.Write("k", "1"));
        store.run(action);
        store.answer(1, response);
        assertThat(check(Duration.ofMinutes(1)).problems())
                .singleElement()
                .asString()
                .startsWith("key k: no place for #1 ");
    }

    @Test
    void check_staleRead_isLeftToOthers() {
        store.run(new Action.Write("k", "1"));
        store.run(READ);
        store.run(new Action.Read("k", Consistency.STALE));
        store.answer(2, DONE);
        assertThat(check(Duration.ofMinutes(1)))
                .isEqualTo(new CheckResult("linearizability", Verdict.VALID, "2 operations on 1 keys", List.of()));
    }

    /** Twelve writes at once can be ordered in many ways; the key is empty after none of them. */
    @Test
    void check_outOfTime_isUnknown() {
        for (int i = 0; i < 12; i++) {
            store.run(new Action.Write("k", "v" + i), 10 * i, 115 - 10 * i, false);
        }
        store.run(READ);
        store.answer(12, DONE);
        assertThat(check(Duration.ZERO).verdict()).isEqualTo(Verdict.UNKNOWN);
    }
}
