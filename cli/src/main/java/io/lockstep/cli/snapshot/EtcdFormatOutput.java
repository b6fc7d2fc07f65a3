package io.lockstep.cli.snapshot;

import io.lockstep.cli.archive.BackupProgress;
import io.lockstep.cli.archive.ScratchDirectory;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.node.datadir.backup.BackupPieces;
import io.lockstep.node.datadir.backup.EtcdDataReader;
import io.lockstep.node.datadir.restore.EtcdExport;
import io.lockstep.node.state.storage.StorageException;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Receives a backup in a temporary folder, and converts it into a snapshot file of etcd. So the conversion works for every source.
 * Like {@link OfflineBackup}, it needs the server's classes.
 */
final class EtcdFormatOutput implements AutoCloseable {
    private final OutputFile target;
    private final Console console;
    private final ScratchDirectory scratch;
    private final Path backup;

    EtcdFormatOutput(OutputFile target, Console console) {
        this.target = target;
        this.console = console;
        this.scratch = new ScratchDirectory(target.workFolder(), console);
        this.backup = scratch.path.resolve("backup");
    }

    /** Returns where the backup must be written first. */
    OutputFile backup() {
        return OutputFile.named(backup.toAbsolutePath().toString(), console);
    }

    void convert() throws IOException {
        if (EtcdDataReader.isAt(backup)) {
            target.write(out -> Files.copy(backup, out));
            return;
        }
        try (ProgressIndicator progress = ProgressIndicator.of(console, "opening the backup");
                BackupPieces snapshot = EtcdExport.of(backup, scratch.path, new BackupProgress(progress, console))) {
            progress.step("saving the snapshot");
            target.write(out -> {
                ProgressIndicator.Counted counted = progress.counting(out);
                counted.remaining(snapshot.remainingBytes());
                snapshot.writeTo(counted);
            });
        } catch (StorageException e) {
            throw new IOException(ExceptionMessages.of(e), e);
        }
        console.note(
                "etcd keeps no stamps and no request ids, so the snapshot does not say who made a change or when; restore it with"
                        + " etcd's own \"etcdutl snapshot restore\" (docs/operate/from-etcd.md)");
    }

    @Override
    public void close() {
        scratch.close();
    }
}
