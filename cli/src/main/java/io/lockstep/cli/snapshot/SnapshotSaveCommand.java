package io.lockstep.cli.snapshot;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.proto.failure.Reason;
import java.io.IOException;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "save",
        description = "Writes a backup of one member's state, with its history, to a file.",
        footer = {
            "",
            "Examples:",
            "  kv snapshot save backup.db",
            "  kv snapshot save backup.db --data-dir /var/lib/lockstep",
            "  kv snapshot status backup.db -w table",
            "  kv snapshot save - | ssh elsewhere 'cat > backup.db'"
        })
final class SnapshotSaveCommand extends ClientCommand {
    private static final Pattern WITHOUT_MAJORITY = Pattern.compile("no leader|timed out|(?i:deadline)");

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

    SnapshotSaveCommand(Console console) {
        super(console);
    }

    @Override
    public Integer call() throws IOException {
        if (dataDirectory == null) {
            return super.call();
        }
        OutputFile target = OutputFile.named(Bytes.text(file), console());
        try {
            OfflineBackup.save(console().folder().resolve(Bytes.text(dataDirectory)), target, console());
        } catch (IOException failed) {
            throw notSaved(failed);
        } catch (NoClassDefFoundError inTheShell) {
            throw CommandFailed.usage("--data-dir needs the server's code: run \"kv snapshot save\" outside the shell");
        }
        Text out = console().text();
        saved(target, out);
        print(out);
        return CommandFailed.DONE;
    }

    @Override
    public int run(KvClient client, Text out) {
        Map<String, Endpoint> endpoints = connection.endpoints(console());
        if (endpoints.size() != 1) {
            console().note("the first of the " + endpoints.size() + " endpoints is asked");
        }
        Endpoint from = endpoints.values().iterator().next();
        OutputFile target = OutputFile.named(Bytes.text(file), console());
        try (Progress progress = Progress.of(console(), "waiting for " + from + " to make a backup")) {
            target.write(stream -> {
                Progress.Counted counted = progress.counting(stream);
                client.maintenance().snapshot(from, counted, remaining -> {
                    progress.step("saving the backup");
                    counted.remaining(remaining);
                });
            });
        } catch (IOException failed) {
            String why = String.valueOf(failed.getMessage());
            if (!WITHOUT_MAJORITY.matcher(why).find()) {
                throw notSaved(failed);
            }
            throw new CommandFailed("no backup was saved: " + why
                    + "; a log-in needs a majority of the members. Without" + " one, " + fromDirectory());
        }
        saved(target, out);
        if (!hasLeader(client, from)) {
            console()
                    .note("this member knows no leader, so the backup may lack acknowledged writes. For all that it"
                            + " holds, " + fromDirectory());
        }
        return CommandFailed.DONE;
    }

    private static boolean hasLeader(KvClient client, Endpoint member) {
        try {
            return Waiting.on(client.maintenance().status(member)).getLeader() != 0;
        } catch (ClientException failed) {
            return false;
        }
    }

    private String fromDirectory() {
        return "stop the member and run \"kv snapshot save " + Bytes.text(file)
                + " --data-dir DIR\" on its machine (docs/operate/recovery.md)";
    }

    private static CommandFailed notSaved(IOException why) {
        return new CommandFailed("no backup was saved: " + Reason.of(why));
    }

    private void saved(OutputFile target, Text out) {
        if (target.isStandardOutput()) {
            console().note("Snapshot saved");
        } else {
            out.line("Snapshot saved at " + Bytes.text(file));
        }
    }
}
