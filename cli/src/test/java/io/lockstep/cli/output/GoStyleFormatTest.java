package io.lockstep.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GoStyleFormatTest {
    @ParameterizedTest
    @CsvSource({"106496, 106 kB", "20480, 20 kB", "107500, 108 kB", "1250000, 1.3 MB"})
    void size_nearAHalf_isRoundedAsEtcdctlDoes(long bytes, String text) {
        assertThat(GoStyleFormat.size(bytes)).isEqualTo(text);
    }
}
