package io.lockstep.node.base.version;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReleaseNumberTest {
    private static final ReleaseNumber TENTH =
            ReleaseNumber.of("0.10.0-SNAPSHOT").orElseThrow();

    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.9.0", "0.9.12", "0.9.0-SNAPSHOT", "0.8.0 or older"})
    void version_withLowerNumbers_isOlder(String version) {
        assertThat(TENTH.isNewerThan(version)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.10.0-SNAPSHOT", "0.10.0", "0.10.1", "0.11.0", "0.100.0", "1.0.0"})
    void version_ofTheSameOrALaterRelease_isNotOlder(String version) {
        assertThat(TENTH.isNewerThan(version)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "test", "0.9", "0.99999999999.0"})
    void text_thatIsNoVersion_isNotOlder(String text) {
        assertThat(TENTH.isNewerThan(text)).isFalse();
    }
}
