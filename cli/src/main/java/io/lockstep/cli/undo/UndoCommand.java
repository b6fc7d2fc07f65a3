package io.lockstep.cli.undo;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.archive.ArchiveOptions;
import io.lockstep.cli.archive.PointInTimeState;
import io.lockstep.cli.bulk.WritePreflightCheck;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.ConfirmationPrompt;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.command.TimeToRevisionLookup;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SiteComparisonResult;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.scan.KeyCursor;
import io.lockstep.cli.scan.KeyMergeJoin;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.HumanTimeParser;
import io.lockstep.cli.usage.RangeOptions;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.cli.usage.TimeOrRevision;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.text.ShellQuoting;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "undo",
        description =
                "Gives keys the values that they had at an earlier time or revision. It shows the changes, and asks first.",
        footer = {
            "",
            "A key that changes after it was shown is not overwritten, and keys with a lease are listed and left out. In"
                    + " both cases the exit code is 1. Up to 128 keys and 1.5 MB are written in one transaction. After an"
                    + " interruption, run the command again.",
            "",
            "Examples:",
            "  kv undo --revision 42                  reverts what revision 42 did, and keeps later changes",
            "  kv undo app/ --prefix --to 14:05       all keys with the prefix app/, as they were at 14:05",
            "  kv undo app/ --prefix --to 14:05 --archive s3://backups/prod",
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

    @Option(
            names = "--to",
            paramLabel = "N|TIME",
            description =
                    "Revert all changes after this revision, or after a time such as " + HumanTimeParser.EXAMPLES + ".")
    @Nullable
    String to;

    @Option(names = "--revision", paramLabel = "N", description = "Revert only this revision.")
    @Nullable
    Long revision;

    @Option(names = "--dry-run", description = "Only show what would happen.")
    boolean dryRun;

    @Option(names = "--yes", description = "Don't ask for confirmation. It is required without a terminal.")
    boolean yes;

    @Mixin
    ArchiveOptions archive = new ArchiveOptions();

    /** The revision to go back to, once it is known. */
    private long before;

    private @Nullable TimeOrRevision point;
    private long skipped;
    private long kept;
    private boolean hasKeys;

    UndoCommand(Console console) {
        super(console);
    }

    @Override
    public boolean supportsFormat(Format format) {
        return format == Format.simple;
    }

    @Override
    public void check() {
        if ((to == null) == (revision == null)) {
            throw CommandFailed.usage(
                    "give either --revision N, which reverts that revision, or --to N|TIME, which reverts"
                            + " everything after it; \"kv history KEY\" shows the revisions");
        }
        if (revision != null) {
            checkRevision(revision);
        } else if (to != null && !archive.isGiven()) {
            point = TimeOrRevision.of("--to", to);
        }
        archive.choose("--to", archive.isGiven() ? to : null);
        if (key != null) {
            keys.check(key, end);
        } else if (to != null || !keys.isSingle(null)) {
            throw CommandFailed.usage((to != null ? "--to" : keys.prefix ? "--prefix" : "--from-key")
                    + " needs a KEY: for all keys, give \"\" --prefix");
        }
        if (output.isHexGiven() || output.format != Format.simple) {
            throw CommandFailed.usage("an undo prints its steps as commands of kv: leave out --hex and -w");
        }
    }

    private void checkRevision(long taken) {
        if (taken < 2) {
            throw CommandFailed.usage("an empty store has revision 1: give --revision 2 or more");
        }
        before = taken - 1;
        if (archive.isGiven()) {
            throw CommandFailed.usage("--archive can't revert a single revision: give --to " + before
                    + ", which reverts everything after it");
        }
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        KeyRange range = key == null ? KeyRange.from(PagedKeyReader.ZERO) : keys.of(key, end);
        if (point != null) {
            before = new TimeToRevisionLookup(client, Consistency.linearizable(), console())
                    .revisionAt(point, "nothing was written. If there is an archive, add --archive URL");
        }
        try (SpooledUndoWrites writes = new SpooledUndoWrites(client)) {
            long now = archive.isGiven() ? showArchived(client, range, writes) : showHistory(client, range, writes);
            writes.check(new WritePreflightCheck(
                    client, connection.logInUser(console()).isPresent()));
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
                    + System.getProperty("java.io.tmpdir") + " failed: " + ExceptionMessages.of(failed));
        }
        return kept + skipped == 0 ? CommandFailed.DONE : CommandFailed.FAILED;
    }

    private static ResponseHeader newest(KvClient client, KeyRange range) {
        RangeRequest first =
                RangeRequest.newBuilder().setKey(range.key()).setCountOnly(true).build();
        return InterruptibleWait.await(client.raw().range(first)).getHeader();
    }

    private static KeyCursor keysAt(long revision, KvClient client, KeyRange range) {
        return new KeyCursor(new PagedKeyReader(client, revision, range)::next);
    }

    /** Returns the revision at which the shown keys were read, as {@code showArchived} does. */
    private long showHistory(KvClient client, KeyRange range, SpooledUndoWrites writes) throws IOException {
        long now = newest(client, range).getRevision();
        long after = revision == null ? now : revision;
        if (Math.max(before, after) > now) {
            throw new CommandFailed("nothing was written: the store is at revision " + now + ", and has not reached "
                    + Math.max(before, after));
        }
        KeyMergeJoin pairs = new KeyMergeJoin(keysAt(before, client, range), keysAt(after, client, range));
        show(pairs, after == now ? null : keysAt(now, client, range), writes);
        return now;
    }

    /**
     * Replaying the archive is slow, so this calls the cluster twice: before, to fail early, and after, for its newest
     * revision.
     */
    private long showArchived(KvClient client, KeyRange range, SpooledUndoWrites writes) throws IOException {
        long clusterId = newest(client, range).getClusterId();
        try (PointInTimeState state = PointInTimeState.of(archive, console())) {
            if (state.clusterId() != clusterId) {
                console()
                        .note("kv: this is another cluster, " + Long.toHexString(clusterId)
                                + ", as after a restore or a switch: make sure that it is the right archive");
            }
            before = state.revision();
            long now = newest(client, range).getRevision();
            show(new KeyMergeJoin(new KeyCursor(state.pages(range)), keysAt(now, client, range)), null, writes);
            return now;
        } catch (NoClassDefFoundError inTheShell) {
            throw CommandFailed.usage("--archive needs the server's code: run \"kv undo\" outside the shell");
        }
    }

    /** @param present the newest keys; null if those are the second of each pair */
    private void show(KeyMergeJoin pairs, @Nullable KeyCursor present, SpooledUndoWrites writes) throws IOException {
        try (ProgressIndicator _ = ProgressIndicator.of(console(), "comparing the revisions")) {
            for (Optional<SiteComparisonResult.Pair> next = pairs.next(); next.isPresent(); next = pairs.next()) {
                KeyValue old = next.get().here();
                KeyValue left = next.get().there();
                ByteString name =
                        Objects.requireNonNull(old == null ? left : old).getKey();
                take(new KeyUndoStep(name, old, left, present == null ? left : present.skipTo(name)), writes);
            }
        } catch (ClientException failed) {
            throw new CommandFailed("nothing was written: "
                    + (ErrorExplainer.isCompacted(failed)
                            ? archive.isGiven()
                                    ? "the cluster compacted its history while it was read; run the command again"
                                    : "revision " + before
                                            + " has been compacted, so only a backup or an archive has its values:"
                                            + " with an archive, repeat the command with --archive URL"
                            : ErrorExplainer.afterEarlierSuccess(
                                    failed, connection.logInUser(console()).isPresent())));
        }
    }

    private void take(KeyUndoStep step, SpooledUndoWrites writes) throws IOException {
        hasKeys = true;
        switch (step.verdict()) {
            case NOTHING -> {
                return;
            }
            case WRITE -> writes.add(step);
            case LEASED -> skipped++;
            case CONFLICT -> kept++;
        }
        OutputBuffer line = console().buffer().line(step.line());
        if (dryRun) {
            print(line);
        } else {
            print(line, "nothing was written");
        }
    }

    private void confirm(long total) {
        if (!yes && !console().isInteractive()) {
            throw new CommandFailed(
                    "nothing was written: there is no terminal to ask for confirmation; add --yes to write "
                            + keys(total));
        }
        if (!yes && !ConfirmationPrompt.confirm("Write " + keys(total) + "?", console())) {
            throw new CommandFailed("nothing was written");
        }
    }

    private void write(SpooledUndoWrites writes, long shown) throws IOException {
        long keptBefore = kept;
        Runnable interrupted = () -> console()
                .error("the undo was interrupted, and may be half done: run it again. The values from before it are"
                        + " those of revision " + shown);
        Thread atExit = new Thread(interrupted);
        Runtime.getRuntime().addShutdownHook(atExit);
        try (ProgressIndicator progress = ProgressIndicator.of(console(), "writing")) {
            writes.send(progress, changed -> {
                kept++;
                tryPrint(
                        console().buffer().line("keep " + ShellQuoting.of(changed) + "  # changed since it was shown"));
            });
        } catch (ClientException failed) {
            throw new CommandFailed("the undo stopped after " + SitePrinter.number(writes.written()) + " of "
                    + keys(writes.total()) + ": "
                    + (failed instanceof UnknownOutcome
                            ? failed.reason() + "; run the command again, which finds out what was written"
                            : ErrorExplainer.afterEarlierSuccess(
                                    failed, connection.logInUser(console()).isPresent())));
        } catch (CancellationException inTheShell) {
            interrupted.run();
            throw inTheShell;
        } finally {
            InterruptibleWait.removeShutdownHook(atExit);
        }
        if (writes.written() == 0 && kept == keptBefore) {
            throw new CommandFailed("nothing was written: a client has changed a key after revision " + shown
                    + ", which was shown; run the command again to see that change");
        }
    }

    private void explain(SpooledUndoWrites writes, long shown) {
        if (skipped > 0 && !archive.isGiven()) {
            console()
                    .note("to bring back a skipped key for a time of your choice: kv get KEY --rev " + before
                            + " --raw | kv put KEY --ttl TIME; to remove one that is new: kv del KEY");
        }
        if (writes.written() > 0) {
            console().note("the values from before this undo are those of revision " + shown);
        } else if (writes.total() + skipped + kept == 0) {
            console()
                    .note("nothing differs from revision " + before
                            + (key != null && keys.isSingle(end)
                                    ? " in the key " + RawArgumentBytes.quoted(key)
                                            + "; for the keys that begin with it, add --prefix"
                                    : revision == null
                                            ? (hasKeys ? " in these keys" : ": there are no such keys, then or now")
                                            : " because of revision " + revision));
        }
    }

    private static String keys(long count) {
        return SitePrinter.number(count) + (count == 1 ? " key" : " keys");
    }
}
