package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.cli.command.Console;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** The help is the reference of {@code kv}, so it must be complete for every row of the table of commands. */
final class HelpCompletenessTest {
    private final Console console = KvRun.in(Path.of(".")).console();

    private final List<CommandTable.Row> commands = CommandTable.TOPICS.stream()
            .flatMap(topic -> topic.rows().stream())
            .filter(row -> !row.isGroup())
            .toList();

    @Test
    void everyCommand_hasASummary() {
        assertThat(commands)
                .isNotEmpty()
                .allSatisfy(row -> assertThat(CommandTable.summary(row, console))
                        .as(row.name())
                        .isNotBlank());
    }

    @Test
    void everyCommandOfThisModule_describesItsOptionsAndHasExamples() {
        assertThat(commands)
                .filteredOn(row -> !row.isDelegated() && row.kind() != CommandTable.Kind.HELP)
                .isNotEmpty()
                .allSatisfy(row -> {
                    CommandLine line = CommandTable.line(row, console);
                    assertThat(line.getUsageMessage()).as(row.name()).contains("Examples:");
                    assertThat(line.getCommandSpec().options())
                            .filteredOn(option -> !option.hidden() && option.description().length == 0)
                            .extracting(OptionSpec::longestName)
                            .as("options of %s without a description", row.name())
                            .isEmpty();
                });
    }
}
