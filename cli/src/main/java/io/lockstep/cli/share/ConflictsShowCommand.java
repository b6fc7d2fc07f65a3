package io.lockstep.cli.share;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.output.ConflictPrinter;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.KvClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "show",
        description = "Shows each version of a key that has a conflict, with its site, time and value.",
        footer = {
            "",
            "Reads and watches return the visible version. Times are in UTC. The exit code is 1 if the key has no conflict.",
            "",
            "Examples:",
            "  kv conflicts show carts/ada",
            "  kv conflicts show carts/ada -w json    whole values; those that are not UTF-8 in base64"
        })
final class ConflictsShowCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    String key = "";

    @Option(names = "--full", description = "Print whole values, not only their first 200 bytes.")
    boolean full;

    ConflictsShowCommand(Console console) {
        super(console);
    }

    @Override
    public boolean supportsFormat(Format format) {
        return format == Format.simple || format == Format.json;
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        new ConflictPrinter(output.format, output.hex, full)
                .whole(out, PagedConflictReader.require(client, RawArgumentBytes.of(key)));
        return CommandFailed.DONE;
    }
}
