package io.lockstep.cli.undo;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Explain;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.command.Question;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.output.Compared;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.scan.KeyCursor;
import io.lockstep.cli.scan.KeyPages;
import io.lockstep.cli.scan.KeyPairs;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RangeOptions;
import io.lockstep.client.ClientException;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.proto.failure.Reason;
import io.lockstep.proto.text.ShellWord;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "undo",
        description =
                "Gives keys the values that they had at an earlier revision. It shows the changes, and asks first.",
        footer = {
            "",
            "A key that changes after it was shown is not overwritten, and the exit code is then 1. Keys with a lease are"
                    + " listed and left out. Up to 128 keys and 1.5 MB are written in one transaction. After an"
                    + " interruption, run the command again.",
            "",
            "Examples:",
            "  kv undo --revision 42                  takes back what revision 42 did, and keeps later changes",
            "  kv undo app/ --prefix --to 41          all keys with the prefix app/, as they were at revision 41",
            "  kv undo greeting --to 7 --dry-run      only shows what would change"
        })
final class UndoCommand extends ClientCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "KEY",
            description = "The key, or the first key of the range. Default, with --revision: all keys.")
    @Nullable
    String key;

    @Parameters(index = "1", arity = "0..1", paramLabel = "END", description = "The end of the range (exclusive).")
    @Nullable
    String end;

    @Mixin
    RangeOptions keys = new RangeOptions();

    @Option(names = "--to", paramLabel = "N", description = "Take back all changes after this revision.")
    @Nullable
    Long to;

    @Option(names = "--revision", paramLabel = "N", description = "Take back only this revision.")
    @Nullable
    Long revision;

    @Option(names = "--dry-run", description = "Only show what would happen.")
    boolean dryRun;

    @Option(names = "--yes", description = "Don't ask for confirmation. It is required without a terminal.")
    boolean yes;

    private long skipped;
    private long kept;

    UndoCommand(Console console) {
        super(console);
    }

    @Override
    public boolean prints(Format format) {
        return format == Format.simple;
    }

    @Override
    public void check() {
        if ((to == null) == (revision == null)) {
            throw CommandFailed.usage("give either --revision N, which takes back that revision, or --to N, which takes"
                    + " back all after it; \"kv history KEY\" shows the revisions");
        }
        if (before() < 1) {
            throw CommandFailed.usage("an empty store has revision 1: give --to 1 or more, or --revision 2 or more");
        }
        if (key != null) {
            keys.check(key, end);
        } else if (to != null) {
            throw CommandFailed.usage("--to needs a KEY: for all keys, give \"\" --prefix");
        }
    }

    private long before() {
        return to != null ? to : Math.max(0, Objects.requireNonNull(revision)) - 1;
    }

    @Override
    public int run(KvClient client, Text out) {
        KeyRange range = key == null ? KeyRange.from(KeyPages.ZERO) : keys.of(key, end);
        RangeRequest first =
                RangeRequest.newBuilder().setKey(range.key()).setCountOnly(true).build();
        long now = Waiting.on(client.raw().range(first)).getHeader().getRevision();
        long named = revision == null ? before() : revision;
        if (named > now) {
            throw new CommandFailed(
                    "nothing was written: the store is at revision " + now + ", and has not reached " + named);
        }
        try (Writes writes = new Writes(client)) {
            show(client, range, now, writes);
            if (writes.total() > 0 && !dryRun) {
                confirm(writes.total());
                write(writes, now);
            }
            out.line((dryRun ? keys(writes.total()) + " would be written" : keys(writes.written()) + " written")
                    + (skipped == 0 ? "" : ", " + keys(skipped) + " with a lease left out")
                    + (kept == 0 ? "" : ", " + keys(kept) + " kept because of later changes"));
            explain(writes, now);
        } catch (IOException failed) {
            throw new CommandFailed("the undo is incomplete: its temporary file in "
                    + System.getProperty("java.io.tmpdir") + " failed: " + Reason.of(failed));
        }
        return kept == 0 ? CommandFailed.DONE : CommandFailed.FAILED;
    }

    private void show(KvClient client, KeyRange range, long now, Writes writes) throws IOException {
        long after = revision == null ? now : revision;
        KeyPairs pairs = new KeyPairs(new KeyPages(client, before(), range), new KeyPages(client, after, range));
        KeyCursor present = after == now ? null : new KeyCursor(new KeyPages(client, now, range));
        try (Progress unused = Progress.of(console(), "comparing the revisions")) {
            for (Optional<Compared.Pair> next = pairs.next(); next.isPresent(); next = pairs.next()) {
                KeyValue old = next.get().here();
                KeyValue left = next.get().there();
                ByteString name =
                        Objects.requireNonNull(old == null ? left : old).getKey();
                take(new Step(name, old, left, present == null ? left : present.skipTo(name)), writes);
            }
        } catch (ClientException failed) {
            throw new CommandFailed("nothing was written: "
                    + (Explain.isCompacted(failed)
                            ? "revision " + before() + " has been compacted, so only a backup has its values"
                            : Explain.midway(failed, connection.who(console()).isPresent())));
        }
    }

    private void take(Step step, Writes writes) throws IOException {
        switch (step.verdict()) {
            case NOTHING -> {
                return;
            }
            case WRITE -> writes.add(step);
            case LEASED -> skipped++;
            case CONFLICT -> kept++;
        }
        say(step.line());
    }

    private void confirm(long total) {
        if (!yes && !console().isTyped()) {
            throw new CommandFailed(
                    "nothing was written: there is no terminal to ask at; add --yes to write " + keys(total));
        }
        if (!yes && !Question.isAgreed("Write " + keys(total) + "?", console())) {
            throw new CommandFailed("nothing was written");
        }
    }

    private void write(Writes writes, long shown) throws IOException {
        long keptBefore = kept;
        try (Progress progress = Progress.of(console(), "writing")) {
            writes.send(progress, changed -> {
                kept++;
                say("keep " + ShellWord.of(changed) + "  # changed since it was shown");
            });
        } catch (ClientException failed) {
            throw new CommandFailed("the undo stopped after " + SitePrinter.number(writes.written()) + " of "
                    + keys(writes.total()) + ": "
                    + (failed instanceof UnknownOutcome
                            ? failed.reason() + "; run the command again, which finds out what was written"
                            : Explain.midway(failed, connection.who(console()).isPresent())));
        }
        if (writes.written() == 0 && kept == keptBefore) {
            throw new CommandFailed("nothing was written: a client has changed a key after revision " + shown
                    + ", which was shown; run the command again to see that change");
        }
    }

    private void explain(Writes writes, long shown) {
        if (writes.written() > 0) {
            console().note("the values from before this undo are those of revision " + shown);
        } else if (writes.total() + skipped + kept == 0) {
            console()
                    .note("nothing differs from revision " + before()
                            + (key != null && keys.isSingle(end)
                                    ? " in the key " + Bytes.quoted(key)
                                            + "; for the keys that begin with it, add --prefix"
                                    : revision == null ? " in these keys" : " because of revision " + revision));
        }
    }

    private void say(String line) {
        Text text = console().text();
        text.line(line);
        print(text);
    }

    private static String keys(long count) {
        return SitePrinter.number(count) + (count == 1 ? " key" : " keys");
    }
}
