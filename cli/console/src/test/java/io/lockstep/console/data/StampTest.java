package io.lockstep.console.data;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class StampTest {
    @Test
    void author_withControlCharacters_isEscaped() {
        assertThat(new KeyEditor.Stamp(1, "user Zoë").author()).isEqualTo("user Zoë");
        assertThat(new KeyEditor.Stamp(1, "user a\n\033[2J").author()).isEqualTo("$'user a\\n\\033[2J'");
        assertThat(new KeyEditor.Stamp(1, "user " + (char) 0x202e + "toor").author())
                .isEqualTo("$'user \\342\\200\\256toor'");
    }
}
