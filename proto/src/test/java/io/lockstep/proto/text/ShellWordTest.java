package io.lockstep.proto.text;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class ShellWordTest {
    @Test
    void words_areQuotedOnlyAsFarAsAShellNeeds() {
        assertThat(ShellWord.of("carts/")).isEqualTo("carts/");
        assertThat(ShellWord.of("")).isEqualTo("''");
        assertThat(ShellWord.of("my carts/$(id)*")).isEqualTo("'my carts/$(id)*'");
        assertThat(ShellWord.of("ann's")).isEqualTo("'ann'\\''s'");
        assertThat(ShellWord.of("a'\nb")).isEqualTo("$'a\\'\\nb'");
        assertThat(ShellWord.of(ByteString.fromHex("61ff"))).isEqualTo("$'a\\377'");
    }
}
