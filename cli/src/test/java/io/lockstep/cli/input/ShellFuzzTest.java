package io.lockstep.cli.input;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Any script is cut into lines and words, or refused. Words that are escaped again mean the same. No command is run. */
public final class ShellFuzzTest {
    private static final String SAMPLE =
            "put 'a b' \"c \\\" \\$\" d\\ e '' # comment\nget \u00e9\ud83d\ude00 --prefix \"|\"\nput a | b\nput 'open\nput a \\\n";

    public static List<byte[]> samples() {
        return List.of(
                SAMPLE.getBytes(StandardCharsets.UTF_8),
                ("\ufeff" + SAMPLE.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_16LE));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        try {
            commandsIn(input);
        } catch (IOException refused) {
            assertThat(refused.getMessage()).contains("UTF-16");
        }
    }

    private static List<List<String>> commandsIn(byte[] input) throws IOException {
        ScriptLineReader script = new ScriptLineReader(new ByteArrayInputStream(input));
        List<List<String>> commands = new ArrayList<>();
        for (Optional<String> line = script.next(""); line.isPresent(); line = script.next("")) {
            TokenizedLine words = TokenizedLine.read(line.get());
            assertThat(words.lastBegin()).isBetween(0, line.get().length());
            try {
                commands.add(words.complete());
            } catch (TokenizedLine.SyntaxError refused) {
                continue;
            }
            String escaped = words.words().stream().map(TokenizedLine::escape).collect(Collectors.joining(" "));
            assertThat(TokenizedLine.read(escaped).words()).isEqualTo(words.words());
        }
        return commands;
    }

    @Test
    void samples_haveTwoWholeCommands() throws IOException {
        for (byte[] sample : samples()) {
            assertThat(commandsIn(sample)).hasSize(2).first().isEqualTo(List.of("put", "a b", "c \" $", "d e", ""));
        }
    }

    @Test
    void word_withACarriageReturn_isEscaped() {
        assertThat(TokenizedLine.read(TokenizedLine.escape("a\rb")).words()).containsExactly("a\rb");
    }
}
