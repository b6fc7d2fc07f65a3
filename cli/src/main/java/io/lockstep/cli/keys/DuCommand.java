package io.lockstep.cli.keys;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.LsAndHistoryPrinter;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.PrefixUsagePrinter;
import io.lockstep.cli.scan.UsageTree;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ClientException;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "du",
        description = "Shows how many keys and bytes are below each prefix, the largest first.",
        footer = {
            "",
            "The bytes are those of the keys and their newest values, which are all read. Older versions take space too"
                    + " until a compaction: WRITES counts the versions that the keys have had.",
            "",
            "Examples:",
            "  kv du                                  who fills the store?",
            "  kv du /registry/pods/ --depth 1 --limit 50",
            "  kv du user: --separator : -w json"
        })
final class DuCommand extends ClientCommand {
    private static final int MAX_DEPTH = 32;

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "The keys to count. Default: all.")
    String prefix = "";

    @Option(names = "--depth", paramLabel = "N", description = "Show N levels below PREFIX. Default: 2.")
    int depth = 2;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description =
                    "Show the N largest children of each prefix, and sum up the others. 0 shows all. Default: 10.")
    int limit = 10;

    @Option(names = "--separator", paramLabel = "TEXT", description = "The text that separates levels. Default: /.")
    String separator = "/";

    @Mixin
    ReadOptions read = new ReadOptions();

    /** An option that is accepted and ignored, because users of {@code kv get} type it out of habit. */
    @Option(names = "--prefix", hidden = true)
    boolean isPrefix;

    DuCommand(Console console) {
        super(console);
    }

    @Override
    public boolean supportsFormat(Format format) {
        return LsAndHistoryPrinter.has(format);
    }

    @Override
    public void check() {
        read.check();
        if (separator.isEmpty()) {
            throw CommandFailed.usage("--separator is empty: for the sum alone, use --depth 0");
        }
        if (depth < 0 || depth > MAX_DEPTH) {
            throw CommandFailed.usage("--depth is " + depth + "; it must be from 0 to " + MAX_DEPTH);
        }
        if (limit < 0) {
            throw CommandFailed.usage("--limit is " + limit + "; it must be 0 (no limit) or more");
        }
    }

    @Override
    public boolean offersStaleReads() {
        return true;
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        PrefixUsagePrinter printer = new PrefixUsagePrinter(new LsAndHistoryPrinter(output.format, output.hex));
        UsageTree tree = new UsageTree(
                RawArgumentBytes.of(prefix),
                new UsageTree.Shape(separator, depth, limit == 0 ? Integer.MAX_VALUE : limit));
        AtomicLong keys = new AtomicLong();
        try (ProgressIndicator progress = ProgressIndicator.of(console(), "counting")) {
            client.raw()
                    .scan(
                            read.first(KeyRange.prefix(RawArgumentBytes.of(prefix)))
                                    .build(),
                            chunk -> {
                                chunk.getKvsList().forEach(tree::add);
                                progress.count(keys.addAndGet(chunk.getKvsCount()), 0, "keys");
                            });
        } catch (ClientException failed) {
            if (keys.get() == 0) {
                throw failed;
            }
            throw ReadOptions.incomplete(
                    "count", failed, connection.logInUser(console()).isPresent());
        }
        printer.print(out, tree.result());
        if (keys.get() == 0) {
            new MissingPrefixFlagHint(client, console()).ofPrefix(prefix);
        }
        return CommandFailed.DONE;
    }
}
