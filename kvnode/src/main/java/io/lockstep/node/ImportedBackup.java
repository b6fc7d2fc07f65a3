package io.lockstep.node;

import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.datadir.restore.BackupBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Builds a backup from the keys of another store. Not thread-safe.
 *
 * @deprecated Released by accident, and kept for the programs that use it. Run {@code kv snapshot import}.
 */
@Deprecated
public final class ImportedBackup implements AutoCloseable {
    /** The store and the revision at which all keys are read. */
    public record Origin(long clusterId, long memberId, long revision) {}

    private final BackupBuilder backup;

    private ImportedBackup(BackupBuilder backup) {
        this.backup = backup;
    }

    public static ImportedBackup begin(Path parent, Origin origin) throws IOException {
        return new ImportedBackup(BackupBuilder.begin(
                parent, new BackupBuilder.Origin(origin.clusterId(), origin.memberId(), origin.revision())));
    }

    public void put(List<KeyValue> page) {
        backup.put(page);
    }

    public void changed(List<Event> events) {
        backup.changed(events);
    }

    public Set<Long> leases() {
        return backup.leases();
    }

    public void grant(long lease, long ttlSeconds) {
        backup.grant(lease, ttlSeconds);
    }

    public void writeTo(OutputStream out) throws IOException {
        backup.writeTo(out);
    }

    @Override
    public void close() throws IOException {
        backup.close();
    }
}
