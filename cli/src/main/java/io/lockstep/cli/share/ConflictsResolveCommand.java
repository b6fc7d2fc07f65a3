package io.lockstep.cli.share;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.input.TokenizedLine;
import io.lockstep.cli.output.ConflictPrinter;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SharedPrefixPrinter;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.ResolveResponse;
import io.lockstep.proto.share.Version;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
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
            "  kv conflicts resolve carts/ada --delete",
            "  kv conflicts resolve carts/ --prefix --take a      all that have a version of a",
            "  kv conflicts resolve carts/ --prefix --visible"
        })
final class ConflictsResolveCommand extends MutatingShareCommand {
    private static final int AT_ONCE = 64;

    @Parameters(index = "0", paramLabel = "KEY", description = "The key, or with --prefix the prefix.")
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

    @Option(names = "--visible", description = "Keep the visible version.")
    boolean visible;

    @Option(
            names = "--prefix",
            description = "Resolve all open conflicts with this prefix. The exit code is 1 if some stay open.")
    boolean isPrefix;

    ConflictsResolveCommand(Console console) {
        super(console);
    }

    @Override
    public void check() {
        if ((take == null ? 0 : 1) + (value == null ? 0 : 1) + (delete ? 1 : 0) + (visible ? 1 : 0) != 1) {
            throw CommandFailed.usage("give exactly one of --take SITE, --visible, --value TEXT and --delete");
        }
    }

    @Override
    void change(KvClient client, OutputBuffer out) {
        if (isPrefix) {
            resolveAll(client);
            return;
        }
        Conflict conflict;
        try {
            conflict = PagedConflictReader.require(client, RawArgumentBytes.of(key));
        } catch (CommandFailed none) {
            throw none.reworded(none.getMessage() + "; for all keys with this prefix, add --prefix");
        }
        Version result = resultOf(conflict);
        if (result == null) {
            throw new CommandFailed(RawArgumentBytes.quoted(key) + " has no version from "
                    + RawArgumentBytes.quoted(String.valueOf(take)) + "; take one of: "
                    + String.join(", ", byName(conflict).keySet()));
        }
        if (!InterruptibleWait.await(resolve(client, conflict, result))) {
            throw new CommandFailed(RawArgumentBytes.quoted(key)
                    + " has changed meanwhile, so nothing was written: look at it again with" + " \"kv conflicts show "
                    + TokenizedLine.escape(RawArgumentBytes.text(key)) + '"');
        }
        new ConflictPrinter(output.format, output.hex, false).resolved(out, conflict, result);
    }

    private void resolveAll(KvClient client) {
        PagedConflictReader reader = new PagedConflictReader(client, KeyRange.prefix(RawArgumentBytes.of(key)), true);
        long found = 0;
        long resolved = 0;
        boolean isTakeKnown = false;
        for (List<Conflict> page = reader.next(); !page.isEmpty(); page = reader.next()) {
            found += page.size();
            isTakeKnown |= page.stream().anyMatch(conflict -> resultOf(conflict) != null);
            for (int from = 0; from < page.size(); from += AT_ONCE) {
                resolved += resolveSome(client, page.subList(from, Math.min(page.size(), from + AT_ONCE)));
            }
        }
        if (found == 0 && !SharedPrefixStatusReader.overlaps(client, RawArgumentBytes.of(key))) {
            throw new CommandFailed("no key with the prefix " + RawArgumentBytes.quoted(key)
                    + " is shared, as far as you may see: \"kv conflicts list" + connection.typed()
                    + "\" shows all open conflicts");
        }
        String summary = SharedPrefixPrinter.count(resolved, "conflict") + " resolved";
        if (resolved < found) {
            String why = isTakeKnown
                    ? (found - resolved) + " had no such version or changed meanwhile"
                    : "none has a version from " + RawArgumentBytes.quoted(String.valueOf(take));
            throw new CommandFailed(summary + "; " + why + ": see \"kv conflicts list "
                    + TokenizedLine.escape(RawArgumentBytes.text(key)) + connection.typed() + '"');
        }
        console().note(summary);
    }

    /** Prints what each resolution has dropped, even if another one fails. */
    private long resolveSome(KvClient client, List<Conflict> conflicts) {
        OutputBuffer out = console().buffer();
        Map<Conflict, CompletableFuture<Boolean>> calls = new LinkedHashMap<>();
        for (Conflict conflict : conflicts) {
            Version result = resultOf(conflict);
            if (result != null) {
                calls.put(conflict, resolve(client, conflict, result));
            }
        }
        ConflictPrinter printer = new ConflictPrinter(output.format, output.hex, false);
        calls.forEach((conflict, call) -> {
            if (InterruptibleWait.await(call.exceptionally(failure -> false))) {
                printer.resolved(out, conflict, Objects.requireNonNull(resultOf(conflict)));
            }
        });
        print(out, "some conflicts were resolved, but others may still be open");
        return calls.values().stream()
                .filter(call -> InterruptibleWait.await(call))
                .count();
    }

    private static CompletableFuture<Boolean> resolve(KvClient client, Conflict conflict, Version result) {
        ResolveRequest.Builder request = ResolveRequest.newBuilder()
                .setKey(conflict.getKey())
                .setDelete(result.getDeleted())
                .setValue(result.getValue());
        conflict.getVersionsList()
                .forEach(version -> request.addReplacesBuilder()
                        .setOrigin(version.getOrigin())
                        .setNumber(version.getNumber()));
        return client.raw().resolve(request.build()).thenApply(ResolveResponse::getSucceeded);
    }

    /**
     * Returns the version that resolves the conflict, or null if the conflict lacks the version that the user chose.
     */
    private @Nullable Version resultOf(Conflict conflict) {
        if (take != null) {
            return byName(conflict).get(take);
        }
        return visible
                ? conflict.getVersions(0)
                : Version.newBuilder()
                        .setDeleted(delete)
                        .setValue(RawArgumentBytes.of(value == null ? "" : value))
                        .build();
    }

    private static Map<String, Version> byName(Conflict conflict) {
        Map<String, Integer> counts = new HashMap<>();
        Map<String, Version> byName = new LinkedHashMap<>();
        for (Version version : conflict.getVersionsList()) {
            int number = counts.merge(version.getSite(), 1, Integer::sum);
            byName.put(version.getSite() + (number == 1 ? "" : ":" + number), version);
        }
        return byName;
    }
}
