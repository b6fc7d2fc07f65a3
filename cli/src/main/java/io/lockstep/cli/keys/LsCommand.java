package io.lockstep.cli.keys;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.KeyLines;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.scan.Children;
import io.lockstep.cli.scan.Children.Child;
import io.lockstep.cli.scan.KeyPages;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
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
    public boolean prints(Format format) {
        return KeyLines.has(format);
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
    public int run(KvClient client, Text out) {
        KeyLines lines = new KeyLines(output.format, output.hex);
        Children children = new Children(Bytes.of(prefix), separator);
        RangeResponse first = page(client, read.first(children.range()), children);
        long revision = read.revisionOf(first);
        if (first.getKvsCount() == 0) {
            new NearMiss(client, console()).ofPrefix(prefix);
        }
        long left = limit == 0 ? Long.MAX_VALUE : limit;
        try {
            for (List<Child> found = children.onPage(first); ; ) {
                Text text = console().text();
                found.stream().limit(left).forEach(child -> lines.child(text, child.name(), child.isPrefix()));
                print(text);
                left -= found.size();
                if (children.isComplete() || left <= 0) {
                    return CommandFailed.DONE;
                }
                found = children.onPage(page(client, KeyPages.at(revision, children.range()), children));
            }
        } catch (ClientException failed) {
            throw ReadOptions.incomplete(
                    "list", failed, connection.who(console()).isPresent());
        }
    }

    private static RangeResponse page(KvClient client, RangeRequest.Builder request, Children children) {
        return Waiting.on(client.raw()
                .range(request.setKeysOnly(true).setLimit(children.limit()).build()));
    }
}
