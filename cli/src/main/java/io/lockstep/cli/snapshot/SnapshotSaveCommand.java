package io.lockstep.cli.snapshot;

import io.grpc.StatusRuntimeException;
import io.lockstep.cli.archive.ArchiveOptions;
import io.lockstep.cli.archive.PointInTimeState;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.ExplicitOptions;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.ConsistencyConverter;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.text.ShellQuoting;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "save",
        description = "Writes a backup with every acknowledged write, and with the history, to a file.",
        footer = {
            "",
            "The backup comes from the first endpoint that proves that it is up to date. An existing file is replaced"
                    + " only by a complete backup whose checksum is right. If it may have changes that the new backup"
                    + " lacks, it is kept as FILE.kept-NUMBER.",
            "",
            "Examples:",
            "  kv snapshot save backup.db",
            "  kv snapshot save backup.db --data-dir /var/lib/lockstep",
            "  kv snapshot save before.db --archive s3://backups/prod --at 14:05",
            "  kv snapshot save etcd.db --format etcd",
            "  kv snapshot status backup.db -w table",
            "  kv snapshot save - | ssh elsewhere 'umask 077; cat > backup.db'"
        })
final class SnapshotSaveCommand extends ClientCommand {
    private static final Pattern NOT_CURRENT = Pattern.compile("no leader|timed out|(?i:deadline)| site ");

    enum FileFormat {
        lockstep,
        etcd
    }

    private interface Saver {
        void saveTo(OutputFile target) throws IOException;
    }

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "The file to write the backup to, or \"-\" for standard output.")
    String file = "";

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description =
                    "Read the data directory of a stopped member, including its whole log. Needs neither a running"
                            + " server nor a user.")
    @Nullable
    String dataDirectory;

    @Option(
            names = "--format",
            paramLabel = "lockstep|etcd",
            description =
                    "With etcd, the file is a snapshot that etcd's own \"etcdutl snapshot restore\" accepts. That needs space for two"
                            + " more copies of the data next to it. Default: lockstep.")
    FileFormat format = FileFormat.lockstep;

    @Option(
            names = "--consistency",
            paramLabel = "KIND",
            converter = ConsistencyConverter.class,
            completionCandidates = ConsistencyConverter.Candidates.class,
            description = "How fresh the backup must be, as for \"kv get\". With stale, a member that is cut off saves"
                    + " its own copy, which may lack acknowledged writes. Default: linearizable.")
    Consistency consistency = Consistency.linearizable();

    @Mixin
    ArchiveOptions archive = new ArchiveOptions();

    @Option(names = "--at", paramLabel = "TIME", description = ArchiveOptions.AT)
    @Nullable
    String at;

    @Spec
    @Nullable
    CommandSpec spec;

    /** The first byte of the download, or -1 before it. It is 0 in a file of etcd, and a letter in a backup. */
    private int firstByte = -1;

    SnapshotSaveCommand(Console console) {
        super(console);
    }

    /** A backup has no deadline, so only keep-alives notice a member whose machine has died. */
    @Override
    public boolean isLongRunning() {
        return true;
    }

    @Override
    public Integer call() throws IOException {
        archive.choose("--at", at);
        if (output.hex || (output.given != null && output.given != Format.simple)) {
            // etcdctl accepts both, so a refusal would end the backups of existing scripts.
            console().note("kv: --write-out and --hex have no effect here: \"kv snapshot status\" describes a backup");
        }
        if (dataDirectory == null && !archive.isGiven()) {
            return super.call();
        }
        if (dataDirectory != null && archive.isGiven()) {
            throw CommandFailed.usage("--data-dir and --archive both name the data: choose one");
        }
        new ExplicitOptions(Objects.requireNonNull(spec))
                .refuse(
                        "and " + (archive.isGiven() ? "--archive" : "--data-dir") + " both name the data: choose one",
                        "--endpoints",
                        "--site",
                        "--node",
                        "--consistency");
        OutputBuffer out = console().buffer();
        save(out, target -> {
            if (dataDirectory == null) {
                PointInTimeState.save(archive, target, console());
            } else {
                OfflineBackup.save(console().folder().resolve(RawArgumentBytes.text(dataDirectory)), target, console());
            }
        });
        print(out);
        return CommandFailed.DONE;
    }

    private void save(OutputBuffer out, Saver saver) {
        OutputFile target = ReplacedBackup.keptAt(file, console());
        try {
            if (format == FileFormat.lockstep) {
                saver.saveTo(target);
            } else {
                try (EtcdFormatOutput output = new EtcdFormatOutput(target, console())) {
                    saver.saveTo(output.backup());
                    output.convert();
                }
            }
        } catch (IOException failed) {
            throw notSaved(failed);
        } catch (NoClassDefFoundError inTheShell) {
            String option = archive.isGiven() ? "--archive" : dataDirectory != null ? "--data-dir" : "--format etcd";
            throw CommandFailed.usage(option + " needs the server's code: run \"kv snapshot save\" outside the shell");
        }
        saved(target, out);
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        save(out, target -> downloadFromAny(client, target));
        return CommandFailed.DONE;
    }

    private void downloadFromAny(KvClient client, OutputFile target) throws IOException {
        List<Endpoint> endpoints = List.copyOf(connection.endpoints(console()).values());
        String advice = "";
        for (int next = 1; ; next++) {
            Endpoint from = endpoints.get(next - 1);
            try {
                download(client, from, target);
                if (endpoints.size() > 1) {
                    console().note("the backup is from the member at " + from);
                }
                return;
            } catch (IOException failed) {
                Throwable cause = failed.getCause();
                boolean mayTryAnother = cause instanceof ClientException refused
                        ? !ErrorExplainer.isAuthFailure(refused)
                        : cause instanceof StatusRuntimeException && (target.isFile() || firstByte < 0);
                if (!mayTryAnother) {
                    throw failed;
                }
                String why = String.valueOf(failed.getMessage());
                advice = firstByte < 0 && NOT_CURRENT.matcher(why).find() ? adviceIfCutOff() : advice;
                if (next == endpoints.size()) {
                    throw new IOException(why + advice);
                }
                console().note("skipping a member: " + why);
            }
        }
    }

    private void download(KvClient client, Endpoint from, OutputFile target) throws IOException {
        firstByte = -1;
        try (ProgressIndicator progress =
                ProgressIndicator.of(console(), "waiting for " + from + " to make a backup")) {
            target.write(stream -> {
                ProgressIndicator.Counted counted = progress.counting(stream);
                client.maintenance().snapshot(from, consistency, new FirstByte(counted), remaining -> {
                    progress.step("saving the backup");
                    counted.remaining(remaining);
                });
            });
        }
        if (format == FileFormat.lockstep && firstByte == 0) {
            console()
                    .note(from
                            + " has sent etcd's format, which has no stamps, sites or shared prefixes: it is an etcd, or etcd's"
                            + " proxy in front of a member with --snapshot-format etcd");
        }
    }

    /** Sets {@link #firstByte}. */
    private final class FirstByte extends FilterOutputStream {
        FirstByte(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            firstByte = firstByte < 0 && length > 0 ? Byte.toUnsignedInt(bytes[from]) : firstByte;
            out.write(bytes, from, length);
        }
    }

    private String adviceIfCutOff() {
        return "; if no member can prove that it is up to date, --consistency stale saves a copy that may lack"
                + " acknowledged writes"
                + (connection.logInUser(console()).isEmpty()
                        ? ""
                        : ". If the log-in fails for lack of a majority, stop a member and run \"kv snapshot save "
                                + ShellQuoting.of(RawArgumentBytes.of(file)) + " --data-dir DIR\" on its machine");
    }

    private static CommandFailed notSaved(IOException why) {
        String reason = ExceptionMessages.of(why);
        String advice = ErrorExplainer.nextStep(reason);
        return new CommandFailed("no backup was saved: " + reason + (advice.isEmpty() ? "" : "; " + advice));
    }

    private void saved(OutputFile target, OutputBuffer out) {
        if (target.isStandardOutput()) {
            console().note("Snapshot saved");
        } else {
            out.line("Snapshot saved at " + RawArgumentBytes.text(file));
        }
    }
}
