package io.lockstep.cli.share;

import com.google.protobuf.ByteString;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.output.ConflictPrinter;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.client.SharedPrefix;
import io.lockstep.proto.share.Conflict;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "list",
        description = "Lists the shared keys that several sites wrote without knowing of each other's writes.",
        footer = {
            "",
            "Each line has a key and its versions, the visible one first. With -w json, each line is one object.",
            "",
            "Examples:",
            "  kv conflicts list                      carts/ada: put at b, deleted at a",
            "  kv conflicts list carts/ -w json"
        })
final class ConflictsListCommand extends ClientCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PREFIX",
            description = "List only the keys with this prefix. Default: all shared prefixes that the user may read.")
    String prefix = "";

    ConflictsListCommand(Console console) {
        super(console);
    }

    @Override
    public boolean supportsFormat(Format format) {
        return format == Format.simple || format == Format.json;
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        List<ByteString> prefixes = prefix.isEmpty()
                ? SharedPrefixStatusReader.all(client).stream()
                        .map(SharedPrefix::prefix)
                        .toList()
                : List.of(RawArgumentBytes.of(prefix));
        long listed = prefixes.stream().mapToLong(each -> list(client, each)).sum();
        if (listed == 0) {
            console().note(prefixes.isEmpty() ? "this site shares no prefix that you may read" : whyNone(client));
        }
        return CommandFailed.DONE;
    }

    private String whyNone(KvClient client) {
        return SharedPrefixStatusReader.overlaps(client, RawArgumentBytes.of(prefix))
                ? "no open conflicts"
                : "no open conflicts; no key with the prefix " + RawArgumentBytes.quoted(prefix)
                        + " is shared, as far as you may see";
    }

    private long list(KvClient client, ByteString keys) {
        ConflictPrinter printer = new ConflictPrinter(output.format, output.hex, false);
        PagedConflictReader reader = new PagedConflictReader(client, KeyRange.prefix(keys), false);
        long listed = 0;
        for (List<Conflict> page = reader.next(); !page.isEmpty(); page = reader.next()) {
            OutputBuffer out = console().buffer();
            page.forEach(conflict -> printer.brief(out, conflict));
            print(out);
            listed += page.size();
        }
        return listed;
    }
}
