package io.lockstep.proto.text;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class ShellQuotingTest {
    @Test
    void words_areQuotedOnlyAsFarAsAShellNeeds() {
        assertThat(ShellQuoting.of("carts/")).isEqualTo("carts/");
        assertThat(ShellQuoting.of("")).isEqualTo("''");
        assertThat(ShellQuoting.of("my carts/$(id)*")).isEqualTo("'my carts/$(id)*'");
        assertThat(ShellQuoting.of("ann's")).isEqualTo("'ann'\\''s'");
        assertThat(ShellQuoting.of("a'\nb")).isEqualTo("$'a\\'\\nb'");
        assertThat(ShellQuoting.of(ByteString.fromHex("61ff"))).isEqualTo("$'a\\377'");
    }
}
