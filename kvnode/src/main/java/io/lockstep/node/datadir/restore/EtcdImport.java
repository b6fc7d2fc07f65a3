package io.lockstep.node.datadir.restore;

import io.lockstep.api.AlarmType;
import io.lockstep.node.datadir.backup.EtcdDataReader;
import io.lockstep.node.datadir.backup.EtcdDatabase;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.state.apply.EtcdImportStateBuilder;
import io.lockstep.proto.backup.BackupManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The data of an etcd, converted into the files that a backup of it would hold.
 *
 * @param digest a hash of the data, which is equal for all members of the etcd that hold the same data
 */
public record EtcdImport(Path files, BackupManifest manifest, byte[] digest) {
    /** @param scratch an absent or empty directory with space for the data; the caller deletes it */
    public static EtcdImport of(EtcdDataReader reader, Path scratch, ReadProgressListener listener) throws IOException {
        EtcdDatabase database = reader.database();
        try (EtcdImportStateBuilder state =
                new EtcdImportStateBuilder(scratch, reader.clusterId(), database.compactRevision())) {
            database.changes(state::change, listener);
            listener.progress("reading leases and users", 0, 0);
            database.leases(state::grant);
            state.users(database.users(), database.authRevision());
            database.alarms(alarm -> {
                state.raise(alarm);
                if (alarm.getAlarm() == AlarmType.CORRUPT) {
                    listener.warning("etcd had found that the data of member " + Long.toHexString(alarm.getMemberID())
                            + " differs from that of the others: make sure that this is not its data");
                }
            });
            long lost = state.attachKeys();
            if (lost > 0) {
                listener.warning("keys are attached to " + lost
                        + " leases that etcd has lost: as in etcd, these keys do not expire");
            }
            listener.progress("applying the log", 0, 0);
            reader.replay(state::execute);
            listener.progress("writing the state", 0, 0);
            EtcdImportStateBuilder.Result result = state.finish();
            BackupManifest manifest = BackupManifest.newBuilder()
                    .setClusterId(reader.clusterId())
                    .setStateFormat(result.format())
                    .setRevision(result.revisions().current())
                    .setCompactRevision(result.revisions().compact())
                    .setKeys(result.keys())
                    .build();
            return new EtcdImport(state.files(), manifest, result.digest());
        }
    }

    /** Moves the files into a directory of the same file system. */
    void moveInto(Path database) throws IOException {
        try (Stream<Path> all = Files.list(files)) {
            for (Path file : all.toList()) {
                Files.move(file, database.resolve(file.getFileName()));
            }
        }
    }
}
