package io.lockstep.cli.site;

import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.bulk.WritePreflightCheck;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.ControlCharEscaper;
import io.lockstep.cli.output.LostChange;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.site.LostChangesReplayPlan.Verdict;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.UnknownOutcome;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "replay",
        description =
                "Applies the output of \"kv site lost\" to the leading site, except for keys that have changed there"
                        + " since.",
        footer = {
            "",
            "The whole file is checked first. A transaction is written whole or not at all. Keys that have changed at"
                    + " the leading site are listed as conflicts. Keys with a lease, and deletions by an expired lease, are listed and"
                    + " skipped. The exit code is 1 after a conflict, or if a key's last put was skipped. A key that the site's history shows as"
                    + " deleted has changed too, so the command can be repeated.",
            "",
            "Examples:",
            "  kv site replay lost.jsonl --site b --dry-run",
            "  kv site replay lost.jsonl --endpoints 10.1.0.1:2379"
        })
final class SiteReplayCommand extends ClientCommand {
    /** The file is held in memory several times over: as bytes, as text and as changes, next to the site's values. */
    private static final int MAX_BYTES =
            (int) Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 10);

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "The output of \"kv site lost\", or \"-\" for standard input.")
    String file = "";

    @Option(names = "--dry-run", description = "Only show what would happen.")
    boolean dryRun;

    @Option(
            names = "--force",
            description =
                    "Replay the list even if it is from before the site's newest promotion, or was replayed before a compaction.")
    boolean force;

    private List<LostChange> changes = List.of();
    private long written;

    SiteReplayCommand(Console console) {
        super(console);
    }

    @Override
    public boolean readsInput() {
        return file.equals("-");
    }

    @Override
    public void check() {
        load(readsInput() ? "standard input" : RawArgumentBytes.text(file));
    }

    void load(String name) {
        if (readsInput()) {
            console().prompt("Paste the list, and end it with Ctrl-D:");
        }
        try {
            changes = LostChangesParser.read(readsInput() ? read(console().in()) : readFile(name));
        } catch (NoSuchFileException missing) {
            throw new CommandFailed("nothing was written: there is no file " + name);
        } catch (AccessDeniedException denied) {
            throw new CommandFailed("nothing was written: " + name + ": permission denied");
        } catch (IOException | IllegalArgumentException wrong) {
            throw new CommandFailed("nothing was written: " + name + ": " + wrong.getMessage());
        }
    }

    private byte[] readFile(String name) throws IOException {
        try (InputStream in = Files.newInputStream(console().resolve(name))) {
            return read(in);
        }
    }

    private static byte[] read(InputStream in) throws IOException {
        byte[] all = in.readNBytes(MAX_BYTES + 1);
        if (all.length > MAX_BYTES) {
            throw new IOException("more than " + (MAX_BYTES >> 20) + " MiB don't fit into memory: use a machine with"
                    + " more, or divide the list by keys");
        }
        return all;
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        if (!force) {
            requireNewestLoss(client);
        }
        LostChangesReplay replay = new LostChangesReplay(client, changes);
        if (!force && replay.assumeDeleted()) {
            console()
                    .note("this list seems to have been replayed before a compaction, so its absent keys count as"
                            + " deleted since; to write them all the same, add --force");
        }
        LostChangesReplayPlan plan = new LostChangesReplayPlan(changes, replay.found(), replay.deleted(), replay::fits);
        replay.check(
                plan,
                new WritePreflightCheck(client, connection.logInUser(console()).isPresent()));
        if (!dryRun) {
            try (ProgressIndicator progress = ProgressIndicator.of(console(), "writing")) {
                write(replay, plan, progress);
            }
        }
        Map<Verdict, Long> counts = new EnumMap<>(Verdict.class);
        for (LostChange change : plan.changes()) {
            counts.merge(plan.verdict(change), 1L, Long::sum);
            describe(change, plan.verdict(change), replay.found().get(change.key()), out);
        }
        long conflicts = counts.getOrDefault(Verdict.CHANGED, 0L) + counts.getOrDefault(Verdict.DEPENDS, 0L);
        out.line(SitePrinter.number(changes.size()) + " changes: "
                + SitePrinter.number(counts.getOrDefault(Verdict.WRITE, 0L))
                + (dryRun ? " would be written, " : " written, ")
                + SitePrinter.number(counts.getOrDefault(Verdict.PRESENT, 0L)) + " already there, "
                + SitePrinter.number(counts.getOrDefault(Verdict.LEASED, 0L)) + " skipped, "
                + SitePrinter.number(conflicts) + " in conflict");
        if (conflicts > 0) {
            console()
                    .note("keys in conflict keep the leading site's values: compare them with those in"
                            + " the list, and put the ones that you need");
        }
        boolean lacksLeased = LostChangesReplayPlan.lastOfEachKey(plan.changes()).stream()
                .anyMatch(last -> last.now().isPresent() && plan.verdict(last) == Verdict.LEASED);
        if (lacksLeased) {
            console().note("keys with a lease were not written: put those that you need, with --ttl");
        }
        return conflicts == 0 && !lacksLeased ? CommandFailed.DONE : CommandFailed.FAILED;
    }

    /**
     * A list's revisions show which failover it belongs to: they follow the last revision that the promoted site had
     * received. An older list would bring back keys that were replayed before, and have been deleted since.
     */
    private void requireNewestLoss(KvClient client) {
        long newest = changes.stream()
                .mapToLong(change -> change.revision().number())
                .max()
                .orElse(0);
        long shared = InterruptibleWait.await(SiteStatusReader.ask(client, client.endpoints()))
                .map(SiteStatus::sharedRevision)
                .orElse(0L);
        if (newest > 0 && newest <= shared) {
            throw new CommandFailed("nothing was written: this list ends at revision " + SitePrinter.number(newest)
                    + ", but the site's newest promotion lost only changes after " + SitePrinter.number(shared)
                    + ". If the list is from an earlier failover and was never replayed, add --force");
        }
    }

    private void write(LostChangesReplay replay, LostChangesReplayPlan plan, ProgressIndicator progress) {
        try {
            replay.pack(plan, batch -> {
                progress.count(written, changes.size(), "changes");
                if (!replay.write(batch)) {
                    throw stopped("a client has just changed one of the keys; run the command again");
                }
                written += batch.size();
            });
        } catch (UnknownOutcome unknown) {
            throw stopped(unknown.reason() + "; run the command again, which finds out what was written");
        } catch (ClientException failed) {
            throw stopped(ErrorExplainer.failure(
                    failed, connection.logInUser(console()).isPresent()));
        }
    }

    private CommandFailed stopped(String why) {
        return new CommandFailed("the replay stopped after " + SitePrinter.number(written) + " changes: " + why);
    }

    private void describe(LostChange change, Verdict verdict, @Nullable KeyValue now, OutputBuffer out) {
        String line = switch (verdict) {
            case WRITE -> dryRun ? "would write: " + name(change) : "";
            case PRESENT -> "";
            case LEASED ->
                "skipped: " + name(change) + ": "
                        + (change.revision().expired() ? "its lease ended" : "the key has a lease");
            case CHANGED ->
                "conflict: " + name(change) + ": "
                        + (now == null
                                ? "the key does not exist here"
                                : "the key has another version here, of revision " + now.getModRevision());
            case DEPENDS ->
                "conflict: " + name(change) + ": another key of this or an earlier transaction has changed here";
        };
        if (!line.isEmpty()) {
            out.line(ControlCharEscaper.line(line));
        }
    }

    private static String name(LostChange change) {
        String key = change.key().isValidUtf8()
                ? '"' + change.key().toStringUtf8() + '"'
                : "0x" + HexFormat.of().formatHex(change.key().toByteArray());
        long revision = change.revision().number();
        return (change.now().isPresent() ? "PUT " : "DELETE ")
                + key
                + (revision == 0 ? "" : " of revision " + revision);
    }
}
