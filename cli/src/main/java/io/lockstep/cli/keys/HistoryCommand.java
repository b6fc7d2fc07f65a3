package io.lockstep.cli.keys;

import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.KeyLines;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "history",
        description = "Lists the changes of a key since the last compaction, oldest first.",
        footer = {
            "",
            "Each line has the revision, PUT or DELETE, and the value. The key may be one that has been deleted.",
            "",
            "Examples:",
            "  kv history greeting",
            "  kv history greeting --limit 5 -w json  the last five changes, with versions and leases"
        })
final class HistoryCommand extends ClientCommand {
    private static final Duration SEARCH_TIME = Duration.ofSeconds(60);
    /** The bound of {@code --limit}, since that many changes are held in memory. */
    private static final int MAX_LIMIT = 100_000;

    @Parameters(index = "0", paramLabel = "KEY")
    String key = "";

    @Option(names = "--limit", paramLabel = "N", description = "Print only the last N changes. Default: all.")
    int limit;

    @Mixin
    ReadOptions read = new ReadOptions();

    private final Deque<Event> lastChanges = new ArrayDeque<>();
    private long changes;

    HistoryCommand(Console console) {
        super(console);
    }

    @Override
    public boolean prints(Format format) {
        return KeyLines.has(format);
    }

    @Override
    public Progress progress() {
        return Progress.of(console(), "searching the history");
    }

    @Override
    public void check() {
        read.check();
        if (key.isEmpty()) {
            throw CommandFailed.usage("the key is empty: give a key of at least one byte");
        }
        if (limit < 0 || limit > MAX_LIMIT) {
            throw CommandFailed.usage("--limit is " + limit + "; it must be 0 (no limit) to " + MAX_LIMIT);
        }
    }

    @Override
    public int run(KvClient client, Text out) {
        KeyLines lines = new KeyLines(output.format, output.hex);
        RangeResponse now = Waiting.on(client.raw()
                .range(read.first(KeyRange.single(Bytes.of(key)))
                        .setKeysOnly(true)
                        .build()));
        KeyHistory.End end = new KeyHistory.End(Bytes.of(key), read.revisionOf(now), now);
        Duration maxSilence = SEARCH_TIME.plus(connection.timeout(console()));
        long compacted;
        try {
            compacted = new KeyHistory(client, end, maxSilence, change -> take(change, lines)).read();
        } catch (ClientException failed) {
            throw ReadOptions.incomplete(
                    "history", failed, connection.who(console()).isPresent());
        }
        lastChanges.forEach(change -> print(change, lines));
        if (changes == 0) {
            console().note("the key " + Bytes.quoted(key) + " has no history");
        }
        if (compacted > 0 && (limit == 0 || changes < limit)) {
            console().note("what was overwritten or deleted before revision " + compacted + " is compacted");
        }
        return CommandFailed.DONE;
    }

    private void take(Event change, KeyLines lines) {
        changes++;
        if (limit == 0) {
            print(change, lines);
            return;
        }
        lastChanges.addLast(change);
        if (lastChanges.size() > limit) {
            lastChanges.removeFirst();
        }
    }

    private void print(Event change, KeyLines lines) {
        Text line = console().text();
        lines.change(line, change);
        print(line);
    }
}
