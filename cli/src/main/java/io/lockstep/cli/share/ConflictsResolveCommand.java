package io.lockstep.cli.share;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.input.Words;
import io.lockstep.cli.output.ConflictPrinter;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KvClient;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.Version;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "resolve",
        description = "Replaces all versions of a key with one. The resolution reaches the other sites like any write.",
        footer = {
            "",
            "The command prints the versions that it has dropped. A put or del does not resolve a conflict, since it replaces"
                    + " only the visible version.",
            "",
            "Examples:",
            "  kv conflicts resolve carts/ada --take a",
            "  kv conflicts resolve carts/ada --value milk,tea",
            "  kv conflicts resolve carts/ada --delete"
        })
final class ConflictsResolveCommand extends ChangeCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    String key = "";

    @Option(
            names = "--take",
            paramLabel = "SITE",
            description = "Keep this site's newest version, which may be a deletion. SITE:2 is its second newest.")
    @Nullable
    String take;

    @Option(names = "--value", paramLabel = "TEXT", description = "Write this value.")
    @Nullable
    String value;

    @Option(names = "--delete", description = "Delete the key.")
    boolean delete;

    ConflictsResolveCommand(Console console) {
        super(console);
    }

    @Override
    public void check() {
        if ((take == null ? 0 : 1) + (value == null ? 0 : 1) + (delete ? 1 : 0) != 1) {
            throw CommandFailed.usage("give exactly one of --take SITE, --value TEXT and --delete");
        }
    }

    @Override
    void change(KvClient client, Text out) {
        Conflict conflict = ConflictPages.require(client, Bytes.of(key));
        Version result = take != null
                ? versionOf(conflict, take)
                : Version.newBuilder()
                        .setDeleted(delete)
                        .setValue(Bytes.of(value == null ? "" : value))
                        .build();
        ResolveRequest.Builder request = ResolveRequest.newBuilder()
                .setKey(conflict.getKey())
                .setDelete(result.getDeleted())
                .setValue(result.getValue());
        conflict.getVersionsList()
                .forEach(version -> request.addReplacesBuilder()
                        .setOrigin(version.getOrigin())
                        .setNumber(version.getNumber()));
        if (!Waiting.on(client.raw().resolve(request.build())).getSucceeded()) {
            throw new CommandFailed(
                    Bytes.quoted(key) + " has changed meanwhile, so nothing was written: look at it again with"
                            + " \"kv conflicts show " + Words.escape(Bytes.text(key)) + '"');
        }
        new ConflictPrinter(output.format, output.hex, false).resolved(out, conflict, result);
    }

    private Version versionOf(Conflict conflict, String name) {
        Map<String, Integer> counts = new HashMap<>();
        Map<String, Version> byName = new LinkedHashMap<>();
        for (Version version : conflict.getVersionsList()) {
            int number = counts.merge(version.getSite(), 1, Integer::sum);
            byName.put(version.getSite() + (number == 1 ? "" : ":" + number), version);
        }
        Version taken = byName.get(name);
        if (taken == null) {
            throw new CommandFailed(Bytes.quoted(key) + " has no version from " + Bytes.quoted(name) + "; take one of: "
                    + String.join(", ", byName.keySet()));
        }
        return taken;
    }
}
