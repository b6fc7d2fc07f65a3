package io.lockstep.cli;

import io.lockstep.cli.command.CliVersion;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.usage.CommandFailed;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(
        name = "version",
        description = "Prints the version of kv and of the etcd API that it speaks.",
        footer = {"", "Examples:", "  kv version"})
final class VersionCommand implements Callable<Integer> {
    private static final String API = "3.7";

    private final Console console;

    VersionCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        console.printLine("kv version: " + CliVersion.text());
        console.printLine("API version: " + API);
        return CommandFailed.DONE;
    }
}
