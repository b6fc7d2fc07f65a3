package io.lockstep.node.datadir.restore;

import io.lockstep.node.datadir.backup.BackupException;
import io.lockstep.node.datadir.backup.BackupReader;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.datadir.directory.NativeLibraries;
import io.lockstep.node.state.storage.SstVerifier;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Verifies RocksDB's tables (SST files) in a backup. Releases before 0.4.0 could back up damaged tables, in a file
 * whose own checksums were correct.
 */
public final class BackupSstVerifier {
    private BackupSstVerifier() {}

    public static BackupReader.Backup unpack(
            Path file, Path database, boolean skipDigest, ReadProgressListener listener) throws IOException {
        BackupReader.Backup backup = BackupReader.unpack(file, database, skipDigest, listener);
        listener.progress("checking the tables", 0, 0);
        try {
            SstVerifier.verify(database);
            return backup;
        } catch (SstVerifier.Damaged e) {
            throw damaged(file, e);
        }
    }

    /** Unpacks one table at a time into the temporary folder. Only warns if that folder can't be used. */
    static void check(Path file, ReadProgressListener listener) throws IOException {
        Path scratch = null;
        try {
            scratch = Files.createTempDirectory("kv-status");
            NativeLibraries.load(scratch);
            BackupReader.unpackEach(file, scratch, BackupSstVerifier::verifyAndDelete, listener);
        } catch (SstVerifier.Damaged e) {
            throw damaged(file, e);
        } catch (IOException e) {
            listener.warning("the file is intact, but the tables in it were not checked: " + ExceptionMessages.of(e));
        } finally {
            if (scratch != null) {
                DurableFiles.delete(scratch);
            }
        }
    }

    private static void verifyAndDelete(Path part) throws IOException {
        if (part.toString().endsWith(".sst")) {
            SstVerifier.verifyTable(part);
        }
        Files.delete(part);
    }

    private static BackupException damaged(Path file, SstVerifier.Damaged e) {
        return new BackupException(file + " was made from a damaged disk (" + e.getMessage()
                + "): use a backup of another member, or an older one");
    }
}
