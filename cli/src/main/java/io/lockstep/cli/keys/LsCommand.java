package io.lockstep.cli.keys;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.LsAndHistoryPrinter;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.internal.keys.PrefixChildrenScan;
import io.lockstep.client.internal.keys.PrefixChildrenScan.Child;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "ls",
        description = "Lists the children of a prefix, treating / as a folder separator.",
        footer = {
            "",
            "A name that ends with / stands for all keys below it. Those keys are not read, so a large folder is"
                    + " listed as quickly as a small one.",
            "",
            "Examples:",
            "  kv ls                                  the top level",
            "  kv ls /registry/                       /registry/pods/, /registry/secrets/, ...",
            "  kv ls user: --separator : -w json"
        })
final class LsCommand extends ClientCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PREFIX",
            description = "The prefix to list. Default: the top level.")
    String prefix = "";

    @Option(names = "--separator", paramLabel = "TEXT", description = "The text that separates folders. Default: /.")
    String separator = "/";

    @Option(names = "--limit", paramLabel = "N", description = "List at most N children. Default: all.")
    long limit;

    @Mixin
    ReadOptions read = new ReadOptions();

    /** An option that is accepted and ignored, because users of {@code kv get} type it out of habit. */
    @Option(names = "--prefix", hidden = true)
    boolean isPrefix;

    LsCommand(Console console) {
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
            throw CommandFailed.usage("--separator is empty: for all keys, use get with --prefix --keys-only");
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
        LsAndHistoryPrinter printer = new LsAndHistoryPrinter(output.format, output.hex);
        PrefixChildrenScan children = new PrefixChildrenScan(RawArgumentBytes.of(prefix), separator);
        RangeResponse first = page(client, read.first(children.range()), children);
        long revision = read.revisionOf(first);
        if (first.getKvsCount() == 0) {
            new MissingPrefixFlagHint(client, console()).ofPrefix(prefix);
        }
        long left = limit == 0 ? Long.MAX_VALUE : limit;
        try {
            for (List<Child> found = children.onPage(first); ; ) {
                OutputBuffer buffer = console().buffer();
                found.stream().limit(left).forEach(child -> printer.child(buffer, child.name(), child.isPrefix()));
                print(buffer);
                left -= found.size();
                if (children.isComplete() || left <= 0) {
                    return CommandFailed.DONE;
                }
                found = children.onPage(page(client, PagedKeyReader.at(revision, children.range()), children));
            }
        } catch (ClientException failed) {
            throw ReadOptions.incomplete(
                    "list", failed, connection.logInUser(console()).isPresent());
        }
    }

    private static RangeResponse page(KvClient client, RangeRequest.Builder request, PrefixChildrenScan children) {
        return InterruptibleWait.await(client.raw()
                .page(request.setKeysOnly(true).setLimit(children.limit()).build(), Integer.MAX_VALUE));
    }
}
