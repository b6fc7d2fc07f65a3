package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointTest {
    @ParameterizedTest
    @ValueSource(strings = {"https://ann:secret@db:2379", "ann:secret@db:2379", "ftp://ann:a@secret@db:2379"})
    void parse_withAPassword_isRefusedWithoutRepeatingIt(String text) {
        assertThatThrownBy(() -> Endpoint.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("***@db:2379", "a user and a password")
                .hasMessageNotContaining("secret");
    }
}
