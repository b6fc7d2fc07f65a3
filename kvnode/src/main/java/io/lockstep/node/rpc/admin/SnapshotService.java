package io.lockstep.node.rpc.admin;

import static io.lockstep.node.rpc.AccessRule.ROOT;
import static io.lockstep.node.rpc.JsonPaths.json;

import com.google.protobuf.ByteString;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.SnapshotResponse;
import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.rpc.BackupChunkSource;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.kv.BackpressuredStreamSender;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams a backup in the form that etcdctl expects: pieces that each report the remaining bytes, and then the digest.
 * {@link BackpressuredStreamSender} sends them as fast as the client reads.
 */
public final class SnapshotService {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotService.class);
    private static final int PIECES_A_TURN = 32;

    private final Supplier<CompletableFuture<BackupChunkSource>> backups;
    private final Executor readPool;

    /** @param backups opens a new backup for each stream */
    public SnapshotService(Supplier<CompletableFuture<BackupChunkSource>> backups, Executor readPool) {
        this.backups = backups;
        this.readPool = readPool;
    }

    public List<RpcDefinition> rpcs() {
        return List.of(new StreamRpc<>(
                MaintenanceGrpc.getSnapshotMethod(), ROOT, json("maintenance/snapshot"), 1, Sending::new));
    }

    private final class Sending implements StreamListener<SnapshotRequest> {
        private final BackpressuredStreamSender<SnapshotResponse> answers;

        Sending(StreamCall<SnapshotResponse> call) {
            this.answers = new BackpressuredStreamSender<>(call, readPool, PIECES_A_TURN);
        }

        @Override
        public CompletableFuture<?> onRequest(SnapshotRequest request) {
            answers.sendFrom(backups.get().thenApply(Pieces::new));
            return StreamRpc.DONE;
        }

        @Override
        public void onReady() {
            answers.onReady();
        }

        @Override
        public void onEnd() {
            answers.onEnd();
        }
    }

    private record Pieces(BackupChunkSource backup) implements BackpressuredStreamSender.Source<SnapshotResponse> {
        @Override
        public @Nullable SnapshotResponse next() throws IOException {
            ByteString piece = backup.next();
            return piece == null
                    ? null
                    : SnapshotResponse.newBuilder()
                            .setRemainingBytes(backup.remainingBytes())
                            .setBlob(piece)
                            .setVersion(EtcdApiVersion.CLUSTER_VERSION)
                            .build();
        }

        @Override
        public void close() {
            try {
                backup.close();
            } catch (IOException e) {
                LOG.warn("the files of a backup can't be removed", e);
            }
        }
    }
}
