package io.lockstep.cli.site;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.input.TokenizedLine;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.Sites.Comparison;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.timeline.TimelineLists;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a site would lose by becoming a copy of another site. If these changes can't be determined, all of
 * the site's keys count as such changes.
 */
final class UnreplicatedChanges implements AutoCloseable {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Comparison NOT_KNOWN = new Comparison(Comparison.Kind.UNKNOWN, 0, false);

    private final KvClient site;
    private final Optional<KvClient> source;
    private final Console console;

    /**
     * @param opens connects to the other site, which this command may be unable to reach although the members reach it
     */
    UnreplicatedChanges(KvClient site, Supplier<KvClient> opens, Console console) {
        this.site = site;
        this.source = ifItAnswers(opens);
        this.console = console;
    }

    private static <T> Optional<T> ifItAnswers(Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (ClientException silent) {
            return Optional.empty();
        }
    }

    private Comparison compare() {
        return source.flatMap(other ->
                        ifItAnswers(() -> InterruptibleWait.await(site.sites().compare(other))))
                .filter(Comparison::proven)
                .orElse(NOT_KNOWN);
    }

    boolean mayExist() {
        SiteStatus status = new SiteStatusReader(console).of(site).status();
        // A leading site always counts as having changes of its own, because it may accept a write at any moment.
        return status.revision() > TimelineLists.EMPTY
                && (status.role() == SiteStatus.Role.LEADS || compare().kind() != Comparison.Kind.BEHIND);
    }

    /**
     * Returns empty for a site that still leads. It may have been detached for a drill, which is no reason to disturb
     * the other site.
     */
    Optional<LeadingSiteRevisionBump> revisionBump() {
        boolean isReplaced = new SiteStatusReader(console).of(site).status().role() != SiteStatus.Role.LEADS;
        return source.filter(other -> isReplaced && compare().sharedRevision() > 0)
                .flatMap(other -> LeadingSiteRevisionBump.ifNeeded(site, other, console));
    }

    String describe() {
        long shared = compare().sharedRevision();
        return shared == 0
                ? "The other site may have none of this site's keys"
                : "The other site lacks this site's changes after revision " + SitePrinter.number(shared);
    }

    /**
     * Writes the changes to a file, and returns a line that says where; nothing if there were none.
     *
     * @param name null for a new file in the working folder or, if that is read-only, in the folder for temporary files
     */
    Optional<String> save(@Nullable String name) {
        Comparison comparison = compare();
        if (comparison.kind() == Comparison.Kind.BEHIND) {
            return Optional.empty();
        }
        Path file = name == null ? newFile() : console.folder().resolve(name);
        long count;
        try {
            count = write(site, comparison, source, file, console);
        } catch (CommandFailed failed) {
            throw failed.reworded(failed.getMessage() + ", and this site accepts no writes: repeat the command with"
                    + " another --save FILE, or with --discard");
        }
        if (count == 0) {
            return Optional.empty();
        }
        String changes = SitePrinter.number(count) + " changes";
        return Optional.of(
                comparison.sharedRevision() == 0
                        ? "all " + changes + " of this site are saved in " + file + doubt(comparison)
                        : changes + " that only this site has are saved in " + file + ": "
                                + replayOf(file, comparison)
                                + " writes them back, unless you have replayed them before");
    }

    /**
     * Returns the command that replays the file. After a later promotion it needs {@code --force}, because the list
     * then seems to be from an earlier failover.
     */
    private String replayOf(Path file, Comparison comparison) {
        KvClient leads = source.orElseThrow();
        boolean looksOld = InterruptibleWait.await(SiteStatusReader.ask(leads, leads.endpoints()))
                .filter(status -> status.sharedRevision() > comparison.sharedRevision())
                .isPresent();
        return SiteRoleCommand.advice(
                leads, "replay " + TokenizedLine.escape(file.toString()) + (looksOld ? " --force" : ""));
    }

    private static String doubt(Comparison comparison) {
        return comparison.kind() == Comparison.Kind.UNRELATED
                ? ""
                : "; the other site may have them too, but it did not answer, or could not confirm that";
    }

    /** Saves the changes after the shared revision, and returns their number. Leaves no file if there are none. */
    static long write(KvClient site, Comparison comparison, Optional<KvClient> source, Path file, Console console) {
        if (Files.exists(file)) {
            throw notSaved(file + " exists already, and may hold an earlier list");
        }
        long[] count = new long[1];
        try {
            OutputFile.named(file.toString(), console)
                    .write(out -> count[0] = LostChangesExporter.write(site, comparison.sharedRevision(), source, out)
                            .changes());
            if (count[0] == 0) {
                Files.delete(file);
            }
            return count[0];
        } catch (IOException | UncheckedIOException | ClientException | CommandFailed failed) {
            throw notSaved(file + " can't be written: " + ExceptionMessages.of(failed));
        }
    }

    private Path newFile() {
        return newFileIn(
                Files.isWritable(console.folder()) ? console.folder() : Path.of(System.getProperty("java.io.tmpdir")));
    }

    static Path newFileIn(Path folder) {
        return folder.resolve("lost-" + TIME.format(Instant.now()) + ".jsonl");
    }

    private static CommandFailed notSaved(String why) {
        return new CommandFailed(why + "; nothing was deleted");
    }

    @Override
    public void close() {
        source.ifPresent(KvClient::close);
    }
}
