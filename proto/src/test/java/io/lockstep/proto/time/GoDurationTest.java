package io.lockstep.proto.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class GoDurationTest {
    @ParameterizedTest
    @CsvSource({
        "0, PT0S",
        "500ms, PT0.5S",
        "1m30s, PT90S",
        "1.5h, PT90M",
        "+5m, PT5M",
        ".5s, PT0.5S",
        "2.s, PT2S",
        "' 2s ', PT2S",
        "1us1\u00b5s1\u03bcs, PT0.000003S",
        "7.9ns, PT0.000000007S"
    })
    void parse_duration_returnsIt(String text, Duration expected) {
        assertThat(GoDuration.parse(text)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "5", "s", ".s", "-1s", "1d", "1s5", "1m 30s", "1e3s"})
    void parse_otherText_isEmpty(String text) {
        assertThat(GoDuration.parse(text)).isEmpty();
    }

    @Test
    void parse_beyond64Bits_isTheLongest() {
        assertThat(GoDuration.parse("99999999999999999999h")).contains(GoDuration.LONGEST);
    }
}
