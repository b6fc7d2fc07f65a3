package io.lockstep.node.rpc.admin;

import static io.lockstep.node.rpc.AccessRule.ROOT;
import static io.lockstep.node.rpc.JsonPaths.json;

import com.google.protobuf.ByteString;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.SnapshotResponse;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.Budget;
import io.lockstep.node.base.admission.BudgetLimits;
import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.datadir.backup.BackupPieces;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.kv.BackpressuredStreamSender;
import io.lockstep.node.rpc.kv.ReadExecutor;
import io.lockstep.node.rpc.node.MemberMaintenance;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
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

    /** A backup keeps old files of the state on disk, so only two run at a time. */
    private static final BudgetLimits LIMITS = new BudgetLimits(2, 64, Duration.ofSeconds(60));

    private final Function<StreamCall<?>, CompletableFuture<BackupPieces>> backups;
    private final Executor readPool;
    private final String storageVersion;
    private final Budget running;

    /** @param backups opens a new backup for each stream, usually with {@link #openCurrent} */
    public SnapshotService(
            Function<StreamCall<?>, CompletableFuture<BackupPieces>> backups,
            Executor readPool,
            AdmissionControl admission,
            EtcdApiVersion version) {
        this.storageVersion = version.series().text();
        this.running = admission.newBudget("backups", LIMITS);
        this.backups = backups;
        this.readPool = readPool;
    }

    /**
     * Opens a backup once this member could serve a read of keys. Unlike in etcd, a partitioned member or standby thus
     * makes no backup, which would replace a newer one. The call's metadata can ask for a weaker consistency.
     */
    public static CompletableFuture<BackupPieces> openCurrent(
            StreamCall<?> call, ReadExecutor reads, MemberMaintenance member) {
        // Lockstep's own clients don't name themselves, and they must never get less than a full backup.
        boolean forEtcdsClient = !call.opened().caller().usesGrpcJava();
        return reads.awaitKeys(call.beginRequest())
                .exceptionally(failure -> {
                    throw KvException.causeOf(failure) instanceof KvException.Failed failed
                            ? new KvException.Rejected(
                                    KvError.BACKUP_NOT_CURRENT, failed.error().text())
                            : new CompletionException(KvException.causeOf(failure));
                })
                .thenCompose(isCurrent -> member.backups().open(isCurrent, forEtcdsClient));
    }

    public List<RpcDefinition> rpcs() {
        return List.of(new StreamRpc<>(
                MaintenanceGrpc.getSnapshotMethod(), ROOT, json("maintenance/snapshot"), 1, Sending::new));
    }

    private final class Sending implements StreamListener<SnapshotRequest> {
        private final BackpressuredStreamSender<SnapshotResponse> sender;
        private final StreamCall<SnapshotResponse> call;

        Sending(StreamCall<SnapshotResponse> call) {
            this.call = call;
            this.sender = new BackpressuredStreamSender<>(call, readPool, PIECES_A_TURN);
        }

        @Override
        public CompletableFuture<?> onRequest(SnapshotRequest request) {
            sender.sendFrom(call.opened().awaitPermit(running, 1).thenCompose(permit -> open(permit, call)));
            return StreamRpc.DONE;
        }

        @Override
        public void onReady() {
            sender.onReady();
        }

        @Override
        public void onEnd() {
            sender.onEnd();
        }
    }

    private CompletableFuture<Pieces> open(Budget.Permit permit, StreamCall<?> call) {
        return CompletableFuture.completedFuture(call)
                .thenCompose(backups) // a refusal that is thrown must release the permit too
                .thenApply(backup -> new Pieces(backup, permit, storageVersion))
                .whenComplete((pieces, failure) -> {
                    if (failure != null) {
                        permit.release();
                    }
                });
    }

    private record Pieces(BackupPieces backup, Budget.Permit permit, String storageVersion)
            implements BackpressuredStreamSender.Source<SnapshotResponse> {
        @Override
        public @Nullable SnapshotResponse next() throws IOException {
            ByteString piece = backup.next();
            return piece == null
                    ? null
                    : SnapshotResponse.newBuilder()
                            .setRemainingBytes(backup.remainingBytes())
                            .setBlob(piece)
                            .setVersion(storageVersion)
                            .build();
        }

        @Override
        public void close() {
            try {
                backup.close();
            } catch (IOException e) {
                LOG.warn("the files of a backup can't be removed", e);
            } finally {
                permit.release();
            }
        }
    }
}
