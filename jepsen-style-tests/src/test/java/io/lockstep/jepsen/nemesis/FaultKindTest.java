package io.lockstep.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
final class FaultKindTest {
    @Test
    void parse_unknownFault_listsEachGroupOnItsOwnLine() {
        Throwable refusal = catchThrowable(() -> FaultKind.parse("flood"));

        assertThat(refusal.getMessage().lines())
                .hasSize(1 + FaultKind.Group.values().length)
                .contains("  power: power-one, power-minority, power-all");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "none",
                "all",
                "all,ring,operator",
                "all,cpu",
                "kill-one,power",
                "power-all,power-one,power-minority"
            })
    void format_parsedNames_returnsThem(String names) {
        assertThat(FaultKind.format(FaultKind.parse(names))).isEqualTo(names);
    }

    @Test
    void format_everyFault_isParsedInTheSameOrder() {
        List<FaultKind> every = List.of(FaultKind.values());

        assertThat(FaultKind.parse(FaultKind.format(every))).isEqualTo(every);
    }
}
