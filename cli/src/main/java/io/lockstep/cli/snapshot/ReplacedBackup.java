package io.lockstep.cli.snapshot;

import com.google.common.io.ByteStreams;
import io.lockstep.proto.backup.BackupManifest;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps a backup from being replaced by one of a lower revision, such as that of a cluster which has lost its disks.
 * It reads only the manifests, and without the server's {@code BackupReader}, which the shell lacks.
 */
final class ReplacedBackup {
    private static final String MAGIC = "LOCKSTEP BACKUP\n";

    private ReplacedBackup() {}

    /** Does nothing unless both files are backups in Lockstep's format. */
    static void requireNotNewer(Path replaced, Path replacement) throws IOException {
        long revision = revisionOf(replacement);
        if (revision > 0) {
            requireNotNewer(replaced, revision);
        }
    }

    static void requireNotNewer(Path replaced, long revision) throws IOException {
        long replacedRevision = revisionOf(replaced);
        if (replacedRevision > revision) {
            throw new IOException(
                    replaced + " is a backup of revision " + replacedRevision + ", and the new one ends at revision "
                            + revision + ": to save that older state, name another file");
        }
    }

    /** Returns 0 for anything but a backup. */
    private static long revisionOf(Path file) {
        if (!Files.isRegularFile(file)) {
            return 0;
        }
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            if (!new String(in.readNBytes(MAGIC.length()), StandardCharsets.US_ASCII).equals(MAGIC)) {
                return 0;
            }
            in.skipNBytes(Integer.BYTES); // the version of the layout
            return BackupManifest.parseFrom(ByteStreams.limit(in, Integer.toUnsignedLong(in.readInt())))
                    .getRevision();
        } catch (IOException notABackup) {
            return 0;
        }
    }
}
