package io.lockstep.cli;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.usage.CommandFailed;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(
        name = "version",
        description = "Prints the version of kv and of the etcd API that it speaks.",
        footer = {"", "Examples:", "  kv version"})
final class VersionCommand implements Callable<Integer> {
    private static final String API = "3.5";

    private final Console console;

    VersionCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        console.say("kv version: " + number());
        console.say("API version: " + API);
        return CommandFailed.DONE;
    }

    static String number() {
        try (InputStream in = VersionCommand.class.getResourceAsStream("version.txt")) {
            return in == null ? "unknown" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
