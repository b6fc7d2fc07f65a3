package io.lockstep.node.datadir.restore;

import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.base.version.Version;
import io.lockstep.node.datadir.backup.CheckpointBackup;
import io.lockstep.node.datadir.directory.NativeLibraries;
import io.lockstep.node.state.apply.KeyCopyStateBuilder;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Builds a backup from the keys of another store, such as etcd, for {@code kv snapshot import}. Not thread-safe.
 */
public final class BackupBuilder implements AutoCloseable {
    /**
     * Where the keys come from.
     *
     * @param revision the revision at which all keys are read
     */
    public record Origin(long clusterId, long memberId, long revision) {}

    private final Path folder;
    private final Origin origin;
    private final KeyCopyStateBuilder state;
    private long keys;

    private BackupBuilder(Path folder, Origin origin, KeyCopyStateBuilder state) {
        this.folder = folder;
        this.origin = origin;
        this.state = state;
    }

    /**
     * Starts an empty backup.
     *
     * @param parent a directory with space for all keys; {@link #close} deletes what is written there
     * @throws IOException with a one-line message for a person
     */
    public static BackupBuilder begin(Path parent, Origin origin) throws IOException {
        Path folder = Files.createTempDirectory(parent, "kv-import");
        try {
            NativeLibraries.load(folder);
            return new BackupBuilder(
                    folder, origin, new KeyCopyStateBuilder(folder.resolve("state"), origin.revision()));
        } catch (IOException | RuntimeException e) {
            DurableFiles.delete(folder);
            throw e;
        }
    }

    /** Adds a page of keys. Keys may come in any order, but each only once. */
    public void put(List<KeyValue> page) {
        page.forEach(state::put);
        keys += page.size();
    }

    /** Adds the events of the imported revision, in order, so that a watch can start at that revision. */
    public void changed(List<Event> events) {
        events.forEach(state::changed);
    }

    /** The ids of the leases that the keys are attached to. The caller must {@link #grant} each of them. */
    public Set<Long> leases() {
        return state.leases();
    }

    public void grant(long lease, long ttlSeconds) {
        state.grant(lease, ttlSeconds);
    }

    /** Writes the complete backup. Call it once, after all keys and leases have been added. */
    public void writeTo(OutputStream out) throws IOException {
        Path checkpoint = folder.resolve("backup");
        BackupManifest.Builder manifest = BackupManifest.newBuilder()
                .setStateFormat(state.finish(origin.clusterId(), checkpoint))
                .setClusterId(origin.clusterId())
                .setMemberId(origin.memberId())
                .setRevision(origin.revision())
                .setCompactRevision(origin.revision())
                .setKeys(keys)
                .setProductVersion(Version.TEXT)
                .addAllFiles(CheckpointBackup.filesOf(checkpoint));
        CheckpointBackup.write(checkpoint, manifest.build(), out);
    }

    @Override
    public void close() throws IOException {
        state.close();
        DurableFiles.delete(folder);
    }
}
