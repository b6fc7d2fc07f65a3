package io.lockstep.node.boot.wiring;

import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.archive.write.ArchiveSource;
import io.lockstep.node.archive.write.Archiver;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.config.ArchiveSettings;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Checks the archive's settings before the node opens anything, and later starts the archiver. */
final class ArchiverFactory {
    private ArchiverFactory() {}

    /** @throws IOException if the URL or the key file is wrong. An unreachable store is not an error here */
    static void check(NodeConfig config) throws IOException {
        Optional<ArchiveSettings> settings = config.upkeep().archive();
        if (settings.isPresent()) {
            open(settings.get()).close();
            Path data = config.dataDirectory().toAbsolutePath().normalize();
            if (EncryptingStore.folderOf(settings.get().url())
                    .filter(folder -> folder.startsWith(data))
                    .isPresent()) {
                throw new IOException("--archive: " + settings.get().url()
                        + " is inside the data directory, and would be lost with it: choose a folder on another disk");
            }
        }
    }

    static EncryptingStore open(ArchiveSettings settings) throws IOException {
        return EncryptingStore.open(settings.url(), settings.keyFile(), true);
    }

    static Optional<Archiver> start(StartupContext context, StorageStage storage, ReplicationStage replication)
            throws IOException {
        ArchiveSettings settings = context.config().upkeep().archive().orElse(null);
        if (settings == null) {
            return Optional.empty();
        }
        ArchiveSource source = new ArchiveSource(
                storage.identity.clusterId(),
                storage.identity.memberId(),
                storage.state,
                replication.group,
                replication.gate,
                DataDirEntry.BACKUP.in(storage.directory),
                storage.clock);
        Archiver archiver = context.parts().opened(Archiver.start(settings, open(settings), source));
        CallbackMetrics metrics = new CallbackMetrics(context.metrics());
        metrics.gauge(
                "lockstep_archive_complete_until_seconds",
                "The newest time to which this member, as the leader, has made the archive restorable; 0 if it never has.",
                () -> archiver.restorableMillis() / 1000.0);
        metrics.counter(
                "lockstep_archive_failures_total", "Attempts to write the archive that failed.", archiver::failures);
        metrics.gauge(
                "lockstep_archive_undeleted_objects",
                "Expired objects that the leader could not delete.",
                archiver::undeleted);
        return Optional.of(archiver);
    }
}
