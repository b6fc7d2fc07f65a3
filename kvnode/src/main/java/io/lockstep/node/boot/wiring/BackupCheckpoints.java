package io.lockstep.node.boot.wiring;

import com.google.protobuf.ByteString;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.datadir.backup.BackupException;
import io.lockstep.node.datadir.backup.BackupPieces;
import io.lockstep.node.datadir.backup.BackupStreamer;
import io.lockstep.node.datadir.backup.CheckpointBackup;
import io.lockstep.node.datadir.backup.EtcdSnapshotStreamer;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.datadir.identity.NodeIdentity;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.storage.StorageException;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.file.PosixFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The backups that clients are reading. Each is a checkpoint next to the state, with hard links to the state's files.
 * Their space can't be freed until the backup ends, so the client port opens only a few at a time. Checkpoints left by a
 * crash are removed at the next start.
 */
final class BackupCheckpoints implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupCheckpoints.class);

    private static final ReadProgressListener WARNINGS = new ReadProgressListener() {
        @Override
        public void warning(String line) {
            LOG.warn("a client gets a snapshot in etcd's format, and {}", line);
        }
    };

    private final Path directory;
    private final NodeIdentity identity;
    private final Optional<EtcdApiVersion> etcdFormat;
    /** Makes a checkpoint of the state in the given directory. */
    private final Function<Path, ReplicatedState.CheckpointInfo> freeze;
    /** Numbers the checkpoint directories. Incremented by the threads that make backups. */
    private final AtomicInteger made = new AtomicInteger();
    /**
     * The threads that make backups add to this set. A stream's thread, or the one that closes the node, removes from
     * it.
     */
    private final Set<Open> ready = ConcurrentHashMap.newKeySet();

    private final ExecutorService threads =
            Executors.newCachedThreadPool(task -> MaintenanceTasks.newThread(task, "lockstep-backup"));

    /** @param etcdFormat the version of etcd whose format etcd's clients get; empty if they get Lockstep's */
    BackupCheckpoints(
            Path dataDirectory,
            NodeIdentity identity,
            Function<Path, ReplicatedState.CheckpointInfo> freeze,
            Optional<EtcdApiVersion> etcdFormat)
            throws IOException {
        this.etcdFormat = etcdFormat;
        this.directory = DataDirEntry.BACKUP.in(dataDirectory);
        this.identity = identity;
        this.freeze = freeze;
        DurableFiles.delete(directory);
    }

    /**
     * Makes a checkpoint on a thread of its own, because the state is flushed and verified for it.
     *
     * @param confirmed whether this member is known to have every acknowledged write
     */
    CompletableFuture<BackupPieces> open(boolean confirmed, boolean forEtcdsClient) {
        return CompletableFuture.supplyAsync(() -> make(confirmed, forEtcdsClient), threads);
    }

    private BackupPieces make(boolean confirmed, boolean forEtcdsClient) {
        Path checkpoint = directory.resolve(Integer.toString(made.incrementAndGet()));
        try {
            PosixFiles.createRestrictedDirectories(directory);
            BackupManifest.Builder manifest = CheckpointBackup.manifest(freeze.apply(checkpoint), checkpoint)
                    .setClusterId(identity.clusterId())
                    .setMemberId(identity.memberId())
                    .setUnconfirmed(!confirmed);
            Open backup = new Open(
                    checkpoint,
                    forEtcdsClient && etcdFormat.isPresent()
                            ? EtcdSnapshotStreamer.of(
                                    checkpoint,
                                    checkpoint.resolve("index"),
                                    new EtcdSnapshotStreamer.Options(0, etcdFormat.get()),
                                    WARNINGS)
                            : new BackupStreamer(checkpoint, manifest.build()));
            ready.add(backup);
            return backup;
        } catch (BackupException e) {
            throw discard(checkpoint, new KvException.Rejected(KvError.NOT_EXPORTABLE, ExceptionMessages.of(e)));
        } catch (IOException e) {
            throw discard(checkpoint, new UncheckedIOException("no backup can be made in " + directory, e));
        } catch (StorageException e) {
            throw discard(checkpoint, e.isDamage() ? new KvException.Failed(KvError.DAMAGED) : e);
        } catch (RuntimeException e) {
            throw discard(checkpoint, e);
        }
    }

    /** Deletes the checkpoint of a backup that failed, since its links would keep old files of the state on disk. */
    private static RuntimeException discard(Path checkpoint, RuntimeException failure) {
        try {
            DurableFiles.delete(checkpoint);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    /** Ends all backups. Otherwise a late one would delete the checkpoint of the next node in this directory. */
    @Override
    public void close() throws IOException {
        if (etcdFormat.isPresent()) {
            threads.shutdownNow(); // sorting a large state takes minutes
        }
        DaemonThreads.finish(threads, LOG);
        for (Open backup : ready) {
            backup.close();
        }
    }

    private final class Open implements BackupPieces {
        private final Path checkpoint;
        private final BackupPieces streamer;

        Open(Path checkpoint, BackupPieces streamer) {
            this.checkpoint = checkpoint;
            this.streamer = streamer;
        }

        @Override
        public long remainingBytes() {
            return streamer.remainingBytes();
        }

        @Override
        public synchronized @Nullable ByteString next() throws IOException {
            if (!ready.contains(this)) {
                throw new KvException.Failed(KvError.STOPPED); // a closed database must not be read
            }
            return streamer.next();
        }

        @Override
        public synchronized void close() throws IOException {
            if (!ready.contains(this)) {
                return;
            }
            try (Closeable _ = () -> DurableFiles.delete(checkpoint)) {
                streamer.close();
            } finally {
                ready.remove(this);
            }
        }
    }
}
