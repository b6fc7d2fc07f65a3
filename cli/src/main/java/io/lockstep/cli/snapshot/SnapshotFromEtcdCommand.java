package io.lockstep.cli.snapshot;

import io.grpc.Status;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description =
                "Copies all keys of a running etcd into a backup, from which a cluster can be restored. Revisions,"
                        + " versions and leases are preserved. The etcd must not have authentication enabled.",
        footer = {
            "",
            "Examples:",
            "  kv snapshot import backup.db --endpoints etcd-1:2379,etcd-2:2379",
            "  kv snapshot import backup.db --endpoints https://etcd:2379 --cacert ca.crt"
        })
final class SnapshotFromEtcdCommand extends ClientCommand {
    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "The file to write the backup to, or \"-\" for standard output.")
    String file = "";

    SnapshotFromEtcdCommand(Console console) {
        super(console);
    }

    @Override
    public void check() {
        if (output.given != null && output.given != Format.simple) {
            throw CommandFailed.usage("--write-out has no effect: \"kv snapshot status\" describes a backup");
        }
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        if (hasAuth(client)) {
            throw new CommandFailed("nothing was imported: auth is enabled there, and a cluster restored from this"
                    + " backup would have no users; \"etcdctl snapshot save\" writes a file that has them, and that"
                    + " \"kv snapshot restore\" accepts");
        }
        OutputFile target = ReplacedBackup.keptAt(file, console());
        try {
            String done = EtcdToBackupCopier.save(client, target, target.workFolder(), console());
            if (target.isStandardOutput()) {
                console().note(done);
            } else {
                out.line(done + " to " + RawArgumentBytes.text(file));
            }
            return CommandFailed.DONE;
        } catch (IOException | IllegalArgumentException failed) {
            throw new CommandFailed("nothing was imported: " + ExceptionMessages.of(failed));
        }
    }

    /** With auth, etcd may show its status only to root. etcd 3.4 has no such call. */
    private boolean hasAuth(KvClient client) {
        try {
            return InterruptibleWait.await(client.auth().status()).getEnabled();
        } catch (ClientException failed) {
            if (failed.code() == Status.Code.UNIMPLEMENTED) {
                return connection.logInUser(console()).isPresent();
            }
            if (failed.code() == Status.Code.PERMISSION_DENIED) {
                return true;
            }
            throw failed;
        }
    }
}
