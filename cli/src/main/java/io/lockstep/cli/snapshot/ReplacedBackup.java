package io.lockstep.cli.snapshot;

import com.google.common.io.ByteStreams;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.site.History;
import io.lockstep.proto.timeline.HistoryComparison;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Keeps the file that a backup replaces, unless their histories prove that the backup has all of its changes. Neither
 * the revision nor the cluster id can prove that: a cluster that has lost its disks has its old id, and soon its old
 * revision too. This class reads the files without the server's code, which the shell lacks.
 */
final class ReplacedBackup {
    private static final String MAGIC = "LOCKSTEP BACKUP\n";

    /** Where {@code EtcdSnapshotStreamer} puts the history. etcd's own snapshots have zeros there. */
    private static final int ETCD_HISTORY_OFFSET = 80;

    private ReplacedBackup() {}

    /** Returns the destination of a backup, for a command's argument. */
    static OutputFile keptAt(String argument, Console console) {
        OutputFile target = OutputFile.named(RawArgumentBytes.text(argument), console);
        target.beforeReplacing((replaced, replacement) -> {
            if (!HistoryComparison.of(historyOf(replacement), historyOf(replaced))
                    .hasAll()) {
                Path kept = Files.createTempFile(replacement.resolveSibling(""), replaced.getFileName() + ".kept-", "");
                Files.move(replaced, kept, StandardCopyOption.ATOMIC_MOVE);
                console.note("the old file may have changes that the new backup lacks, so it is kept as " + kept);
            }
        });
        return target;
    }

    /** Returns an empty history, which proves nothing, for a file that has none. */
    private static History historyOf(Path file) {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            boolean isOwnFormat = new String(in.readNBytes(MAGIC.length()), StandardCharsets.US_ASCII).equals(MAGIC);
            // In Lockstep's format, only the version of the layout comes before the manifest.
            in.skipNBytes(isOwnFormat ? Integer.BYTES : ETCD_HISTORY_OFFSET - MAGIC.length());
            InputStream message = ByteStreams.limit(in, Integer.toUnsignedLong(in.readInt()));
            return isOwnFormat ? BackupManifest.parseFrom(message).getHistory() : History.parseFrom(message);
        } catch (IOException notABackup) {
            return History.getDefaultInstance();
        }
    }
}
