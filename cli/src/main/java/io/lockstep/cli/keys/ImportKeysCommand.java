package io.lockstep.cli.keys;

import io.lockstep.cli.bulk.WriteCheck;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Explain;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.input.InputFile;
import io.lockstep.cli.output.ExportedKey;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.proto.failure.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description = "Imports the keys from a file that \"kv export\" wrote.",
        footer = {
            "",
            "The whole file is checked first. Keys in the file overwrite existing ones; no key is deleted. The keys"
                    + " are written in many transactions; after an interruption, run the command again. A key keeps its"
                    + " lease if the cluster has it, and otherwise gets a new one with the same TTL.",
            "",
            "Examples:",
            "  kv import app.jsonl --dry-run",
            "  kv import app.jsonl --prefix app/      refuses a file that has other keys",
            "  kv export app/ | kv import --prefix app/ --to test/app/"
        })
final class ImportKeysCommand extends ClientCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "FILE",
            description = "The file to read. Default: standard input.")
    String file = "-";

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Every key of the file must have this prefix.")
    String prefix = "";

    @Option(
            names = "--to",
            paramLabel = "PREFIX",
            description = "Replace the prefix given by --prefix with this one in every key.")
    @Nullable
    String newPrefix;

    @Option(names = "--dry-run", description = "Only check the file, and that the cluster accepts its keys.")
    boolean dryRun;

    ImportKeysCommand(Console console) {
        super(console);
    }

    @Override
    public boolean readsInput() {
        return file.equals("-");
    }

    @Override
    public int run(KvClient client, Text out) {
        KeyWriter writer = new KeyWriter(client);
        try (InputFile input = open()) {
            CheckedExport checked = check(
                    input,
                    writer,
                    new WriteCheck(client, connection.who(console()).isPresent()));
            if (!dryRun) {
                write(input, writer, checked.keys());
            }
            out.line((dryRun ? "would import " : "imported ") + SitePrinter.number(checked.keys()) + " keys"
                    + (checked.leased() == 0
                            ? ""
                            : ", of which " + SitePrinter.number(checked.leased()) + " end with their leases"));
            return CommandFailed.DONE;
        } catch (IOException | UncheckedIOException unreadable) {
            throw stopped(writer, Reason.of(unreadable));
        }
    }

    private InputFile open() throws IOException {
        if (!readsInput()) {
            return InputFile.of(console().resolve(Bytes.text(file)));
        }
        console().prompt("Paste the lines, and end them with Ctrl-D:");
        return InputFile.copyOf(console().in());
    }

    private ExportReader reader(InputFile input) throws IOException {
        return new ExportReader(input.fromStart(), Bytes.of(prefix), Bytes.of(newPrefix == null ? prefix : newPrefix));
    }

    private CheckedExport check(InputFile input, KeyWriter writer, WriteCheck check) throws IOException {
        boolean isTyped = readsInput() && console().isTyped();
        try (Progress progress = isTyped ? Progress.paused(console()) : Progress.of(console(), "checking")) {
            ExportReader reader = reader(input);
            CheckedExport checked = CheckedExport.of(
                    reader, progress, key -> check.add(KeyWriter.planned(key, name() + ": line " + reader.line())));
            check.finish();
            return checked;
        } catch (IllegalArgumentException wrong) {
            throw stopped(
                    writer,
                    isBackup(input)
                            ? name() + " is a backup, not a file of \"kv export\": \"kv snapshot restore\" makes a new"
                                    + " cluster from it (docs/operate/backups.md)"
                            : name() + ": " + wrong.getMessage());
        }
    }

    /** Recognises a backup of Lockstep by its first line, and a snapshot of etcd by bbolt's magic number. */
    private static boolean isBackup(InputFile input) throws IOException {
        String head = new String(input.fromStart().readNBytes(20), StandardCharsets.ISO_8859_1);
        return head.startsWith("LOCKSTEP BACKUP\n") || head.startsWith("\u00ed\u00da\f\u00ed", 16);
    }

    private void write(InputFile input, KeyWriter writer, long total) throws IOException {
        ExportReader reader = reader(input);
        try (Progress progress = Progress.of(console(), "importing")) {
            for (Optional<ExportedKey> key = reader.next(); key.isPresent(); key = reader.next()) {
                writer.add(key.get());
                progress.count(writer.written(), total, "keys");
            }
            writer.flush();
        } catch (UnknownOutcome unknown) {
            throw new CommandFailed("the import stopped after at least " + SitePrinter.number(writer.written())
                    + " keys: " + explained(unknown));
        } catch (ClientException failed) {
            throw stopped(
                    writer, Explain.midway(failed, connection.who(console()).isPresent()));
        } catch (IllegalArgumentException wrong) {
            throw stopped(writer, name() + " has changed since it was checked: " + wrong.getMessage());
        }
        if (writer.written() != total) {
            throw stopped(writer, name() + " has changed since it was checked");
        }
    }

    private String explained(ClientException failed) {
        return failed instanceof UnknownOutcome && !Explain.isNoSpace(failed)
                ? failed.reason() + "; it is safe to run the command again"
                : Explain.failure(failed, connection.who(console()).isPresent());
    }

    private String name() {
        return readsInput() ? "standard input" : Bytes.text(file);
    }

    private static CommandFailed stopped(KeyWriter writer, String why) {
        return new CommandFailed((writer.written() == 0
                        ? "nothing was written: "
                        : "the import stopped after " + SitePrinter.number(writer.written()) + " keys: ")
                + why);
    }
}
