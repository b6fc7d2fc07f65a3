package io.lockstep.cli.keys;

import io.lockstep.api.RangeResponse;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.command.TimeToRevisionLookup;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.LsAndHistoryPrinter;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.HumanTimeParser;
import io.lockstep.cli.usage.RangeOptions;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.cli.usage.TimeOrRevision;
import io.lockstep.client.Change;
import io.lockstep.client.ClientException;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        description = "Lists the changes of keys since the last compaction, with who made them and when.",
        footer = {
            "",
            "Each line has the revision, the time, the author, PUT or DELETE, the key, and the value. For a single key in a"
                    + " pipe it has only the revision, PUT or DELETE, and the value, unless you add --long. The oldest"
                    + " change comes first, and keys may have been deleted.",
            "",
            "Examples:",
            "  kv history greeting",
            "  kv history config/ --prefix --since 14:00",
            "  kv history greeting --limit 5 -w json  the last five changes, with versions and leases"
        })
final class HistoryCommand extends ClientCommand {
    /** The bound of {@code --limit}, since that many changes are held in memory. */
    private static final int MAX_LIMIT = 100_000;

    @Parameters(index = "0", paramLabel = "KEY")
    String key = "";

    @Mixin
    RangeOptions keys = new RangeOptions();

    @Option(
            names = "--since",
            paramLabel = "TIME|N",
            description = "Print only changes from this time on, such as " + HumanTimeParser.EXAMPLES
                    + "; or from this revision on. If some of them are compacted, the exit code is 1.")
    @Nullable
    String since;

    @Option(
            names = {"-l", "--long"},
            description = "Print the time, the author and the key, also for a single key in a pipe.")
    boolean isLong;

    @Option(names = "--limit", paramLabel = "N", description = "Print only the last N changes. Default: all.")
    int limit;

    @Mixin
    ReadOptions read = new ReadOptions();

    private final Deque<Change> lastChanges = new ArrayDeque<>();
    private long changes;
    private @Nullable TimeOrRevision start;

    HistoryCommand(Console console) {
        super(console);
    }

    @Override
    public boolean supportsFormat(Format format) {
        return LsAndHistoryPrinter.has(format);
    }

    @Override
    public ProgressIndicator progress() {
        return ProgressIndicator.of(console(), "searching the history");
    }

    @Override
    public void check() {
        read.check();
        keys.check(key, null);
        start = since == null ? null : TimeOrRevision.of("--since", since);
        if (start != null && read.revision > 0 && start.revision() > read.revision) {
            throw CommandFailed.usage(
                    "--since " + start.revision() + " lies after --rev " + read.revision + ", where the list ends");
        }
        if (output.isHexGiven() && output.format == Format.json) {
            throw CommandFailed.usage("--hex is only for -w simple: JSON has bytes that are not UTF-8 as base64");
        }
        isLong |= console().terminal() || !keys.isSingle(null);
        if (limit < 0 || limit > MAX_LIMIT) {
            throw CommandFailed.usage("--limit is " + limit + "; it must be 0 (no limit) to " + MAX_LIMIT);
        }
    }

    @Override
    public boolean offersStaleReads() {
        return true;
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        LsAndHistoryPrinter printer = new LsAndHistoryPrinter(output.format, output.hex);
        RangeResponse now = InterruptibleWait.await(client.raw()
                .range(read.first(KeyRange.single(keys.of(key, null).key()))
                        .setKeysOnly(true)
                        .build()));
        long first =
                start == null ? 0 : new TimeToRevisionLookup(client, read.consistency, console()).firstSince(start);
        long compacted;
        try {
            compacted = client.keys()
                    .history(keys.of(key, null), first, read.revisionOf(now), change -> take(change, printer));
        } catch (ClientException failed) {
            throw ReadOptions.incomplete(
                    "history", failed, connection.logInUser(console()).isPresent());
        }
        lastChanges.forEach(change -> print(change, printer));
        if (changes == 0) {
            String what = (keys.isSingle(null) ? "the key " : keys.prefix ? "the prefix " : "the range from ")
                    + RawArgumentBytes.quoted(key);
            console()
                    .note(what + " has no history" + (start == null ? "" : " since " + start.inWords())
                            + (keys.isSingle(null) && key.endsWith("/")
                                    ? "; for the keys that begin with it, add --prefix"
                                    : ""));
        }
        if (compacted > 0 && (limit == 0 || changes < limit)) {
            console().note("values that were overwritten or deleted before revision " + compacted + " are compacted");
            return start == null ? CommandFailed.DONE : CommandFailed.FAILED;
        }
        return CommandFailed.DONE;
    }

    private void take(Change change, LsAndHistoryPrinter printer) {
        changes++;
        if (limit == 0) {
            print(change, printer);
            return;
        }
        lastChanges.addLast(change);
        if (lastChanges.size() > limit) {
            lastChanges.removeFirst();
        }
    }

    private void print(Change change, LsAndHistoryPrinter printer) {
        OutputBuffer line = console().buffer();
        printer.change(line, change, isLong);
        print(line);
    }
}
