package io.lockstep.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TokenSettingsTest {
    private static final String JWT = "jwt,sign-method=HS256,";

    @ParameterizedTest
    @CsvSource({
        "1.5h, PT90M",
        "30s1m, PT90S",
        "90000ms, PT90S",
        "+1m, PT1M",
        "2d, PT48H",
        "0, PT5M",
        "0s, PT5M",
        "'', PT5M"
    })
    void ttl_anyDuration_isAccepted(String text, Duration expected) {
        assertThat(TokenSettings.parse(JWT + "ttl=" + text).ttl()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "-1s", "9999999999h"})
    void ttl_otherText_isRefused(String text) {
        assertThatThrownBy(() -> TokenSettings.parse(JWT + "ttl=" + text)).hasMessageContaining("is not a time");
    }

    @Test
    void key_withAnEmptyName_isAbsent() {
        assertThat(TokenSettings.parse(JWT + "pub-key=").publicKey()).isEmpty();
    }
}
