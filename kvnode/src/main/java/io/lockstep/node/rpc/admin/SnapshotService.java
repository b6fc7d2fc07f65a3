package io.lockstep.node.rpc.admin;

import static io.lockstep.node.rpc.AccessRule.ROOT;
import static io.lockstep.node.rpc.JsonPaths.json;

import com.google.protobuf.ByteString;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.SnapshotResponse;
import io.lockstep.node.base.version.ApiLevel;
import io.lockstep.node.rpc.Backup;
import io.lockstep.node.rpc.Rpc;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.kv.PacedAnswers;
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
 * {@link PacedAnswers} sends them as fast as the client reads.
 */
public final class SnapshotService {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotService.class);
    private static final int PIECES_A_TURN = 32;

    private final Supplier<CompletableFuture<Backup>> backups;
    private final Executor readPool;

    /** @param backups opens a new backup for each stream */
    public SnapshotService(Supplier<CompletableFuture<Backup>> backups, Executor readPool) {
        this.backups = backups;
        this.readPool = readPool;
    }

    public List<Rpc> rpcs() {
        return List.of(new StreamRpc<>(
                MaintenanceGrpc.getSnapshotMethod(), ROOT, json("maintenance/snapshot"), 1, Sending::new));
    }

    private final class Sending implements StreamListener<SnapshotRequest> {
        private final PacedAnswers<SnapshotResponse> answers;

        Sending(StreamCall<SnapshotResponse> call) {
            this.answers = new PacedAnswers<>(call, readPool, PIECES_A_TURN);
        }

        @Override
        public CompletableFuture<?> onRequest(SnapshotRequest request) {
            answers.sendFrom(backups.get().thenApply(Pieces::new));
            return StreamRpc.TAKEN;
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

    private record Pieces(Backup backup) implements PacedAnswers.Source<SnapshotResponse> {
        @Override
        public @Nullable SnapshotResponse next() throws IOException {
            ByteString piece = backup.next();
            return piece == null
                    ? null
                    : SnapshotResponse.newBuilder()
                            .setRemainingBytes(backup.remainingBytes())
                            .setBlob(piece)
                            .setVersion(ApiLevel.CLUSTER_VERSION)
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
