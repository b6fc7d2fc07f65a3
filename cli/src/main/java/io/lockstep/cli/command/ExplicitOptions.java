package io.lockstep.cli.command;

import io.lockstep.cli.usage.CommandFailed;
import java.util.Arrays;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The options that are given on the command line itself, as opposed to those from environment variables or from
 * {@code kv shell}.
 */
public record ExplicitOptions(CommandSpec command) {
    /** Returns the first of these options that was typed. */
    public Optional<String> anyOf(String... names) {
        return Arrays.stream(names)
                .filter(command.commandLine().getParseResult()::hasMatchedOption)
                .findFirst();
    }

    /** @param why follows the name of the option in the message */
    public void refuse(String why, String... names) {
        anyOf(names).ifPresent(name -> {
            throw CommandFailed.usage(name + " " + why);
        });
    }
}
