package io.lockstep.node.archive.write;

import com.google.protobuf.ByteString;
import io.lockstep.node.archive.LeaderRun;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.datadir.backup.BackupStreamer;
import io.lockstep.node.datadir.backup.CheckpointBackup;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.file.PosixFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A base (a full backup) that is being uploaded to the archive, piece by piece. Making and verifying the checkpoint
 * takes long for a large state. So a separate thread does that, while segments are still uploaded.
 */
final class BaseBackupUpload implements Closeable {
    private final Path checkpoint;
    private final CompletableFuture<Made> made;
    private int pieces;

    private record Made(ObjectName name, BackupStreamer backup, long bytes) {}

    /** One object of the base. */
    record Piece(ObjectName name, ByteString content) {}

    /**
     * @param number the next segment, which is written before any piece
     * @param confirmedMillis the result of {@link ArchiveSource#confirmLeadership}, just now
     */
    BaseBackupUpload(ArchiveSource source, LeaderRun run, long number, long confirmedMillis) {
        checkpoint = source.scratch().resolve("archive-" + run.idText() + "-" + number);
        made = CompletableFuture.supplyAsync(
                () -> make(source, new ObjectName(run, number, confirmedMillis, 0, 0, ObjectName.Kind.BASE)),
                task -> DaemonThreads.newThread(task, "lockstep-archive-base").start());
    }

    /** The base holds no write that was sent after its newest entry's time, and lacks none that was acknowledged before. */
    private Made make(ArchiveSource source, ObjectName begun) {
        try {
            PosixFiles.createRestrictedDirectories(source.scratch());
            AtomicLong newestMillis = new AtomicLong();
            ReplicatedState.CheckpointInfo checkpointInfo = source.state()
                    .freeze(
                            checkpoint,
                            view -> newestMillis.set(ArchiveSource.millisOf(
                                    source.entry(view.begunIndex()).orElseThrow())));
            BackupManifest manifest = CheckpointBackup.manifest(checkpointInfo, checkpoint)
                    .setClusterId(source.clusterId())
                    .setMemberId(source.memberId())
                    .build();
            BackupStreamer backup = new BackupStreamer(checkpoint, manifest);
            long millis = Math.max(begun.millis(), newestMillis.get());
            ObjectName name = new ObjectName(
                    begun.run(), begun.number(), millis, checkpointInfo.revision(), 0, ObjectName.Kind.BASE);
            return new Made(name, backup, backup.remainingBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether {@link #next} returns without waiting for the checkpoint. */
    boolean isReady() {
        return made.isDone();
    }

    long bytes() {
        return made.join().bytes();
    }

    Piece next(int maxBytes) throws IOException {
        Made ready;
        try {
            ready = made.join();
        } catch (CompletionException e) {
            throw new IOException("no backup can be made: " + ExceptionMessages.of(e), e);
        }
        ByteString content = ByteString.EMPTY;
        ByteString more;
        do {
            more = ready.backup().next();
            content = more == null ? content : content.concat(more);
        } while (more != null && content.size() < maxBytes);
        return new Piece(ready.name().piece(pieces++, more == null), content);
    }

    /** Waits for the checkpoint, and deletes it: its links keep the state's old files on the disk. */
    @Override
    public void close() throws IOException {
        try {
            made.join().backup().close();
        } catch (CompletionException notMade) {
            // A partial checkpoint may exist, and is deleted below.
        } finally {
            DurableFiles.delete(checkpoint);
        }
    }
}
