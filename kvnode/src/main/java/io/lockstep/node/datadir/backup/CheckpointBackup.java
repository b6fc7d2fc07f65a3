package io.lockstep.node.datadir.backup;

import io.lockstep.node.base.version.Version;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.proto.backup.BackupFile;
import io.lockstep.proto.backup.BackupManifest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Describes a checkpoint of the state, and writes it as a backup. */
public final class CheckpointBackup {
    /** The warning for a backup whose member could not confirm with a majority that it was up to date. */
    public static final String UNCONFIRMED =
            "may lack acknowledged writes, because its member had not confirmed that it was up to date";

    private CheckpointBackup() {}

    /** Returns the manifest of a checkpoint, without the ids of cluster and member. */
    public static BackupManifest.Builder manifest(ReplicatedState.CheckpointInfo checkpointInfo, Path checkpoint)
            throws IOException {
        return BackupManifest.newBuilder()
                .setStateFormat(checkpointInfo.format())
                .setRevision(checkpointInfo.revision())
                .setHistory(checkpointInfo.history())
                .setCompactRevision(checkpointInfo.compactRevision())
                .setAppliedIndex(checkpointInfo.appliedIndex())
                .setTerm(checkpointInfo.term())
                .setKeys(checkpointInfo.keys())
                .setProductVersion(Version.TEXT)
                .addAllFiles(filesOf(checkpoint));
    }

    /** Writes a checkpoint as a complete backup. */
    public static void write(Path checkpoint, BackupManifest manifest, OutputStream out) throws IOException {
        try (BackupStreamer streamer = new BackupStreamer(checkpoint, manifest)) {
            streamer.writeTo(out);
        }
    }

    /** Lists the files of a checkpoint for its manifest. */
    public static List<BackupFile> filesOf(Path checkpoint) throws IOException {
        List<BackupFile> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(checkpoint)) {
            for (Path file : files.sorted().toList()) {
                found.add(BackupFile.newBuilder()
                        .setName(file.getFileName().toString())
                        .setSizeBytes(Files.size(file))
                        .build());
            }
        }
        return found;
    }
}
