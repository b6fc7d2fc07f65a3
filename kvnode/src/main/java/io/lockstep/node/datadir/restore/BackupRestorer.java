package io.lockstep.node.datadir.restore;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmType;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.Founding;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.datadir.backup.BackupException;
import io.lockstep.node.datadir.backup.BackupReader;
import io.lockstep.node.datadir.backup.EtcdDataReader;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.datadir.directory.NativeLibraries;
import io.lockstep.node.datadir.directory.RestoreWarnings;
import io.lockstep.node.datadir.directory.TwoStores;
import io.lockstep.node.datadir.directory.UnfinishedRestore;
import io.lockstep.node.datadir.identity.FirstStartIdentity;
import io.lockstep.node.datadir.identity.RestoreMarkerFile;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.apply.StateOpenException;
import io.lockstep.node.state.apply.StateRestorer;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Makes a backup the first state of a member of a new cluster. Each member is restored separately, from the same file
 * and with the same settings. The members then bootstrap the cluster as usual.
 *
 * @param name the member's name in the cluster
 * @param directory its data directory; absent or empty
 * @param bumpRevisions how many revisions to skip, or {@link #BY_CLOCK}
 * @param source the client addresses of the cluster that the new one follows; empty if the new cluster leads
 */
public record BackupRestorer(
        String name,
        Path directory,
        Map<String, HostPort> cluster,
        String clusterToken,
        long bumpRevisions,
        boolean markCompacted,
        boolean skipDigest,
        List<String> source) {
    /** The default: the first leader skips all revisions that the original cluster can have used. A standby skips none. */
    public static final long BY_CLOCK = Long.MIN_VALUE;

    public BackupRestorer {
        cluster = Map.copyOf(cluster);
        source = List.copyOf(source);
        if (!source.isEmpty() && (bumpRevisions > 0 || markCompacted)) {
            throw new ConfigException("--follow and " + (bumpRevisions > 0 ? "--bump-revision" : "--mark-compacted")
                    + " exclude each other: a standby must keep the same revisions"
                    + " as the cluster that it follows");
        }
        if (bumpRevisions < 0 && bumpRevisions != BY_CLOCK) {
            throw new ConfigException("--bump-revision: \"" + bumpRevisions + "\" must be 0 or more");
        }
        if (bumpRevisions != BY_CLOCK && bumpRevisions > 0 != markCompacted) {
            throw new ConfigException("--bump-revision and --mark-compacted belong together: clients must learn that"
                    + " revisions were skipped");
        }
        if (!cluster.containsKey(name)) {
            throw new ConfigException("--initial-cluster: \"" + String.join(",", cluster.keySet())
                    + "\" does not name this member: --name is \"" + name + "\"");
        }
        Founding.check(name, Objects.requireNonNull(cluster.get(name)), cluster);
    }

    /** Describes the restore of a cluster that follows no other site. */
    public BackupRestorer(
            String name,
            Path directory,
            Map<String, HostPort> cluster,
            String clusterToken,
            long bumpRevisions,
            boolean markCompacted,
            boolean skipDigest) {
        this(name, directory, cluster, clusterToken, bumpRevisions, markCompacted, skipDigest, List.of());
    }

    /**
     * Restores a backup, a snapshot file of etcd, or the data directory of a stopped etcd. Reads a file twice: first to
     * verify it, then to unpack it. On failure, everything that was written into the data directory is deleted.
     *
     * @throws IOException with a one-line message for a person
     */
    public BackupManifest from(Path file) throws IOException {
        return from(file, ReadProgressListener.NONE, 0);
    }

    BackupManifest from(Path file, ReadProgressListener listener, long quotaBytes) throws IOException {
        try (UnfinishedRestore unfinished = UnfinishedRestore.begin(directory)) {
            BackupManifest manifest = restore(file, listener);
            RestoreWarnings.of(directory, quotaBytes).forEach(listener::warning);
            unfinished.finish();
            return manifest;
        } catch (StateOpenException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private BackupManifest restore(Path file, ReadProgressListener listener) throws IOException {
        TwoStores.refuse(file);
        if (EtcdDataReader.isAt(file)) {
            EtcdDataReader.Digest digest = skipDigest ? EtcdDataReader.Digest.IGNORED : EtcdDataReader.Digest.REQUIRED;
            try (EtcdDataReader reader = EtcdDataReader.open(file, digest, listener)) {
                if (!skipDigest) {
                    refuseCorrupt(file, reader);
                }
                NativeLibraries.load(directory);
                return convert(reader, listener);
            }
        }
        BackupReader.Backup backup = BackupSummary.check(file, skipDigest, listener);
        try {
            ReplicatedState.requireFormat(backup.manifest().getStateFormat(), "the state in " + file);
        } catch (StateOpenException e) {
            throw new BackupException(String.valueOf(e.getMessage()));
        }
        NativeLibraries.load(directory);
        bootstrapState(
                backup.digest(),
                skipped(backup.manifest()),
                database -> BackupSstVerifier.unpack(file, database, skipDigest, listener));
        return backup.manifest();
    }

    /** The restore clears alarms, so nothing would stop the new cluster from serving the wrong data. */
    private static void refuseCorrupt(Path file, EtcdDataReader reader) throws IOException {
        List<AlarmMember> alarms = new ArrayList<>();
        reader.database().alarms(alarms::add);
        for (AlarmMember alarm : alarms) {
            // A snapshot file names no member, and an alarm may name none either.
            boolean isOfAnother =
                    reader.memberId() != 0 && alarm.getMemberID() != 0 && alarm.getMemberID() != reader.memberId();
            if (alarm.getAlarm() == AlarmType.CORRUPT && !isOfAnother) {
                throw new BackupException(
                        file + " may have wrong data, because etcd had raised the alarm CORRUPT for member "
                                + Long.toHexString(alarm.getMemberID())
                                + ": restore an older snapshot or another member's directory, or accept this data with --skip-hash-check");
            }
        }
    }

    private BackupManifest convert(EtcdDataReader reader, ReadProgressListener listener) throws IOException {
        Path scratch = DataDirEntry.BACKUP.in(directory);
        EtcdImport converted = EtcdImport.of(reader, scratch, listener);
        bootstrapState(converted.digest(), skipped(converted.manifest()), converted::moveInto);
        DurableFiles.delete(scratch);
        return converted.manifest();
    }

    boolean jumpsByClock() {
        return bumpRevisions == BY_CLOCK && source.isEmpty();
    }

    /**
     * Returns how many revisions the restore skips at least. A backup from an archive requests a skip, but a standby
     * never skips.
     */
    long skipped(BackupManifest manifest) {
        return source.isEmpty() ? Math.max(bumpRevisions, manifest.getSkippedRevisions()) : 0;
    }

    /** Unpacks the state, and gives it the id and the member list of the new cluster. */
    private void bootstrapState(byte[] digest, long skipped, StateRestorer.Unpacker unpacker) throws IOException {
        String origin = HexFormat.of().formatHex(digest) + "+" + skipped + (jumpsByClock() ? "+clock10" : "")
                + (source.isEmpty() ? "" : "+" + String.join(",", source));
        // The cluster id depends on the backup. So the new cluster refuses sessions of the old cluster, and members
        // that were restored from other data, or by a release whose jump has another unit.
        Founding bootstrap = Founding.of(cluster, clusterToken, origin);
        StateRestorer.Jump jump = jumpsByClock() ? StateRestorer.Jump.BY_LEADER : StateRestorer.Jump.COMPACTS;
        StateRestorer.make(
                DataDirEntry.STATE.in(directory),
                unpacker,
                new StateRestorer.Changes(
                        bootstrap.clusterId(), FirstStartIdentity.recordsOf(bootstrap), skipped, jump, source));
        RestoreMarkerFile.write(directory, origin);
    }
}
