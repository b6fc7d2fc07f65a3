package io.lockstep.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.jepsen.nemesis.FaultKind.Group;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Tag("full")
final class MatrixCommandTest {
    @Test
    void groups_named_areChosen() {
        assertThat(parse("--soak", "1m", "--groups", "power, operator-sites").groups())
                .containsExactly(Group.POWER, Group.OPERATOR_SITES);
    }

    @Test
    void groups_notNamed_areAll() {
        assertThat(parse("--soak", "1m").groups()).containsExactlyElementsOf(Group.ofServers());
    }

    private static MatrixCommand parse(String... arguments) {
        return CommandLine.populateCommand(new MatrixCommand(), arguments);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --soak 1m --groups disk,flood  | --groups: "flood" is not a group of faults: choose from partition, ring,
            --soak 1m --groups kill-leader | --groups: "kill-leader" is not a group of faults
            --soak 1m --groups ,           | --groups: "" is not a group of faults
            --smoke --groups disk          | --groups works only with --soak
            --groups disk                  | --groups works only with --soak
            --results soak                 | say what to run: --smoke, --soak TIME or --sum
            --sum --groups disk            | --groups works only with --soak
            """)
    void groups_wrong_isAUsageError(String arguments, String message) {
        StringWriter text = new StringWriter();
        CommandLine line = new CommandLine(new MatrixCommand()).setErr(new PrintWriter(text, true));

        assertThat(line.execute(arguments.split(" ", -1))).isEqualTo(2);
        assertThat(text.toString()).startsWith(message);
    }
}
