package io.lockstep.node.rpc.kv;

import io.lockstep.api.Ack;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.serve.upkeep.SpaceGuard;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.DeletionBounds;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Handles deletions that exceed what an ordinary command may change. The deleted versions take disk space on each member
 * until they are compacted. So a deletion is first proposed as an ordinary command. It is proposed as a large deletion
 * only if the ordinary command is rejected, or is certain to be rejected.
 */
public final class LargeDeleteRangeHandler {
    /** The time limit of a long command, unless the client's is shorter. 10,000,000 keys take 30 s of CPU time. */
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** The limits of a large deletion. The text of {@link KvError#DELETES_TOO_MUCH} repeats these numbers. */
    private static final DeletionBounds BOUNDS = DeletionBounds.newBuilder()
            .setMaxKeys(10_000_000)
            .setMaxBytes(4L << 30)
            .setMaxLeases(100_000)
            .build();

    /**
     * A range above this size is certainly a large deletion. It is twice a command's limit, since sizes on disk are
     * estimates.
     */
    private static final long SURELY_LARGE_BYTES = 128L << 20;

    private final AckLevelWriter writes;
    private final SpaceGuard quota;

    LargeDeleteRangeHandler(AckLevelWriter writes, SpaceGuard quota) {
        this.writes = writes;
        this.quota = quota;
    }

    /** Allows the first write of a batch to become a large deletion. A batch is proposed once, so the apply thread chooses. */
    public static void allow(Command.Builder deletion, SpaceGuard quota, RpcCall call) {
        if (mayBeLarge(deletion.getDeleteRange()) && quota.isDiskFreeFor(quota.diskBytes(deletion.getDeleteRange()))) {
            call.extend(TIMEOUT);
            deletion.setDeletionBounds(BOUNDS);
        }
    }

    /** With prev_kv a deletion can't be large, because all deleted values would have to fit into memory. */
    private static boolean mayBeLarge(DeleteRangeRequest request) {
        return !request.getRangeEnd().isEmpty() && !request.getPrevKv();
    }

    CompletableFuture<AckLevelWriter.AckedWrite> delete(DeleteRangeRequest request, Ack ack, RpcCall call) {
        Command.Builder usual = Command.newBuilder().setDeleteRange(request);
        if (!mayBeLarge(request)) {
            return writes.submit(usual, ack, call);
        }
        long bytes = quota.diskBytes(request);
        if (bytes > SURELY_LARGE_BYTES) {
            return deleteLarge(request, bytes, ack, call);
        }
        return writes.submit(usual, ack, call).exceptionallyCompose(failure -> {
            boolean tooLarge = KvException.causeOf(failure) instanceof KvException.Rejected refused
                    && refused.error() == KvError.COMMAND_CHANGES_TOO_MUCH;
            return tooLarge ? deleteLarge(request, bytes, ack, call) : CompletableFuture.failedFuture(failure);
        });
    }

    private CompletableFuture<AckLevelWriter.AckedWrite> deleteLarge(
            DeleteRangeRequest request, long bytes, Ack ack, RpcCall call) {
        if (!quota.isDiskFreeFor(bytes)) {
            return CompletableFuture.failedFuture(new KvException.Failed(
                    KvError.NO_SPACE,
                    "until the next compaction the deleted keys take " + (bytes >> 20)
                            + " MiB more of the disk: free some of it, or delete smaller ranges and compact in"
                            + " between"));
        }
        call.extend(TIMEOUT);
        return writes.submit(Command.newBuilder().setDeleteRange(request).setDeletionBounds(BOUNDS), ack, call);
    }
}
