package io.lockstep.cli.snapshot;

import io.grpc.StatusRuntimeException;
import io.lockstep.api.StatusResponse;
import io.lockstep.cli.archive.ArchiveOptions;
import io.lockstep.cli.archive.PointInTimeState;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.ExplicitOptions;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ClientException;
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
        description = "Writes a backup of one member's state, with its history, to a file.",
        footer = {
            "",
            "With several endpoints, the backup comes from the first that answers and is not corrupt.",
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
    private static final Pattern WITHOUT_MAJORITY = Pattern.compile("no leader|timed out|(?i:deadline)");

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

    @Mixin
    ArchiveOptions archive = new ArchiveOptions();

    @Option(names = "--at", paramLabel = "TIME", description = ArchiveOptions.AT)
    @Nullable
    String at;

    @Spec
    @Nullable
    CommandSpec spec;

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
                        "--node");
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
        OutputFile target = OutputFile.named(RawArgumentBytes.text(file), console());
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
        List<Endpoint> endpoints = List.copyOf(connection.endpoints(console()).values());
        Endpoint from = endpoints.size() == 1 ? endpoints.get(0) : firstThatAnswers(client, endpoints);
        save(out, target -> download(client, from, target));
        if (endpoints.size() > 1) {
            console().note("the backup is from the member at " + from);
        }
        if (!hasLeader(client, from)) {
            console()
                    .note(
                            "this member knows no leader, so the backup may lack acknowledged writes. To back up everything in its log, "
                                    + fromDirectory());
        }
        return CommandFailed.DONE;
    }

    private void download(KvClient client, Endpoint from, OutputFile target) throws IOException {
        try (ProgressIndicator progress =
                ProgressIndicator.of(console(), "waiting for " + from + " to make a backup")) {
            target.write(stream -> {
                ProgressIndicator.Counted counted = progress.counting(stream);
                FirstByte first = new FirstByte(counted);
                client.maintenance().snapshot(from, first, remaining -> {
                    progress.step("saving the backup");
                    counted.remaining(remaining);
                });
                if (format == FileFormat.lockstep && first.value == 0) {
                    console()
                            .note(from
                                    + " has sent etcd's format, which has no stamps, sites or shared prefixes: it is an etcd, or etcd's"
                                    + " proxy in front of a member with --snapshot-format etcd");
                }
            });
        } catch (IOException failed) {
            String why = String.valueOf(failed.getMessage());
            boolean isLoggedIn = failed.getCause() instanceof StatusRuntimeException;
            if (isLoggedIn || !WITHOUT_MAJORITY.matcher(why).find()) {
                throw failed;
            }
            throw new CommandFailed("no backup was saved: " + why
                    + "; a log-in needs a majority of the members. Without one, " + fromDirectory());
        }
    }

    /** Notes the first byte that passes. It is 0 in a file of etcd, and a letter in a backup. */
    private static final class FirstByte extends FilterOutputStream {
        int value = -1;

        FirstByte(OutputStream out) {
            super(out);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            value = value < 0 && length > 0 ? Byte.toUnsignedInt(bytes[from]) : value;
            out.write(bytes, from, length);
        }
    }

    /**
     * Chooses the member before any byte is written, because a pipe can't take back half a backup. If no member
     * answers, the first is asked anyway, so that its failure is reported.
     */
    private Endpoint firstThatAnswers(KvClient client, List<Endpoint> endpoints) {
        for (Endpoint member : endpoints) {
            try {
                StatusResponse status =
                        InterruptibleWait.await(client.maintenance().status(member));
                String corrupt =
                        "memberID:" + Long.toUnsignedString(status.getHeader().getMemberId()) + " alarm:CORRUPT ";
                if (!status.getErrorsList().contains(corrupt)) {
                    return member;
                }
                console().note("skipping " + member + ": it has the alarm CORRUPT");
            } catch (ClientException failed) {
                if (ErrorExplainer.isAuthFailure(failed)) {
                    return member;
                }
                console().note("skipping " + member + ": " + failed.reason());
            }
        }
        return endpoints.get(0);
    }

    private static boolean hasLeader(KvClient client, Endpoint member) {
        try {
            return InterruptibleWait.await(client.maintenance().status(member)).getLeader() != 0;
        } catch (ClientException failed) {
            return false;
        }
    }

    private String fromDirectory() {
        return "stop the member and run \"kv snapshot save " + ShellQuoting.of(RawArgumentBytes.of(file))
                + " --data-dir DIR\" on its machine (docs/operate/recovery.md)";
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
