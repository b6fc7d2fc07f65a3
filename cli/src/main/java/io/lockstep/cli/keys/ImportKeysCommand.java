package io.lockstep.cli.keys;

import io.lockstep.cli.bulk.WritePreflightCheck;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.input.RereadableInput;
import io.lockstep.cli.output.ExportedKey;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.proto.failure.ExceptionMessages;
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
    public int run(KvClient client, OutputBuffer out) {
        ImportBatchWriter writer = new ImportBatchWriter(client);
        try (RereadableInput input = open()) {
            ExportFileValidation validation = check(
                    input,
                    writer,
                    new WritePreflightCheck(
                            client, connection.logInUser(console()).isPresent()));
            if (!dryRun) {
                write(input, writer, validation.keys());
            }
            out.line((dryRun ? "would import " : "imported ") + SitePrinter.number(validation.keys()) + " keys"
                    + (validation.leased() == 0
                            ? ""
                            : ", of which " + SitePrinter.number(validation.leased()) + " end with their leases"));
            return CommandFailed.DONE;
        } catch (IOException | UncheckedIOException unreadable) {
            throw stopped(writer, ExceptionMessages.of(unreadable));
        }
    }

    private RereadableInput open() throws IOException {
        if (!readsInput()) {
            return RereadableInput.of(console().resolve(RawArgumentBytes.text(file)));
        }
        console().prompt("Paste the lines, and end them with Ctrl-D:");
        return RereadableInput.copyOf(console().in());
    }

    private ExportReader reader(RereadableInput input) throws IOException {
        return new ExportReader(
                input.fromStart(),
                RawArgumentBytes.of(prefix),
                RawArgumentBytes.of(newPrefix == null ? prefix : newPrefix));
    }

    private ExportFileValidation check(RereadableInput input, ImportBatchWriter writer, WritePreflightCheck check)
            throws IOException {
        boolean isTyped = readsInput() && console().isInteractive();
        try (ProgressIndicator progress =
                isTyped ? ProgressIndicator.paused(console()) : ProgressIndicator.of(console(), "checking")) {
            ExportReader reader = reader(input);
            ExportFileValidation validation = ExportFileValidation.of(
                    reader,
                    progress,
                    key -> check.add(ImportBatchWriter.planned(key, name() + ": line " + reader.line())));
            if (validation.keys() == 0 && input.fromStart().read() < 0) {
                throw new IllegalArgumentException("it is empty, as after an export that has failed; export again");
            }
            check.finish();
            return validation;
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
    private static boolean isBackup(RereadableInput input) throws IOException {
        String head = new String(input.fromStart().readNBytes(20), StandardCharsets.ISO_8859_1);
        return head.startsWith("LOCKSTEP BACKUP\n") || head.startsWith("\u00ed\u00da\f\u00ed", 16);
    }

    private void write(RereadableInput input, ImportBatchWriter writer, long total) throws IOException {
        ExportReader reader = reader(input);
        try (ProgressIndicator progress = ProgressIndicator.of(console(), "importing")) {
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
                    writer,
                    ErrorExplainer.afterEarlierSuccess(
                            failed, connection.logInUser(console()).isPresent()));
        } catch (IllegalArgumentException wrong) {
            throw stopped(writer, name() + " has changed since it was checked: " + wrong.getMessage());
        }
        if (writer.written() != total) {
            throw stopped(writer, name() + " has changed since it was checked");
        }
    }

    private String explained(ClientException failed) {
        return failed instanceof UnknownOutcome && !ErrorExplainer.isNoSpace(failed)
                ? failed.reason() + "; it is safe to run the command again"
                : ErrorExplainer.failure(failed, connection.logInUser(console()).isPresent());
    }

    private String name() {
        return readsInput() ? "standard input" : RawArgumentBytes.text(file);
    }

    private static CommandFailed stopped(ImportBatchWriter writer, String why) {
        return new CommandFailed((writer.written() == 0
                        ? "nothing was written: "
                        : "the import stopped after " + SitePrinter.number(writer.written()) + " keys: ")
                + why);
    }
}
