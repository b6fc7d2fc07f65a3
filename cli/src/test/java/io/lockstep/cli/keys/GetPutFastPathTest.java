package io.lockstep.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.cli.CommandTable;
import io.lockstep.cli.KvRun;
import io.lockstep.cli.command.Console;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class GetPutFastPathTest {
    private final Console console = KvRun.in(Path.of(".")).console();

    /** Fails if an option gets a default value that only picocli knows. */
    @ParameterizedTest
    @ValueSource(strings = {"get|greeting", "get|", "get|@file", "put|greeting|hello", "put|\"a b\"|"})
    void of_plainForm_isWhatPicocliParses(String text) {
        List<String> words = List.of(text.split("\\|", -1));
        List<String> rest = words.subList(1, words.size());
        CommandLine line = CommandTable.line(CommandTable.named(words.subList(0, 1)), console);
        line.parseArgs(rest.toArray(String[]::new));

        assertThat(GetPutFastPath.of(words.get(0), rest, console).orElseThrow())
                .usingRecursiveComparison()
                .ignoringFields("console")
                .isEqualTo(line.getCommand());
    }

    @ParameterizedTest
    @ValueSource(strings = {"get", "get|a|b", "get|--help", "put|a", "put|a|-1", "put|a|b|c", "del|a"})
    void of_anyOtherForm_isLeftToPicocli(String text) {
        List<String> words = List.of(text.split("\\|", -1));

        assertThat(GetPutFastPath.of(words.get(0), words.subList(1, words.size()), console))
                .isEmpty();
    }
}
