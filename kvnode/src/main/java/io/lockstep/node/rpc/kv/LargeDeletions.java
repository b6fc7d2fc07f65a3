package io.lockstep.node.rpc.kv;

import io.lockstep.api.Ack;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.Space;
import io.lockstep.node.rpc.Writes;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.DeletionBounds;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Deletions of more than a command may change. Members that have not been updated refuse those, and the old versions need
 * space on the disk of each member until they are compacted. So a deletion goes into the log as any other first, and as a
 * large one only after its refusal, or where that is certain.
 */
final class LargeDeletions {
    /** How long the client may wait, if it is willing to: 10,000,000 keys take half a minute of a core. */
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    /** The text of {@link KvError#DELETES_TOO_MUCH} names them. */
    private static final DeletionBounds BOUNDS = DeletionBounds.newBuilder()
            .setMaxKeys(10_000_000)
            .setMaxBytes(4L << 30)
            .setMaxLeases(100_000)
            .build();

    private static final int FEATURE_LEVEL = 2;

    /** Twice what a command may change: the size on disk is an estimate. */
    private static final long SURELY_LARGE_BYTES = 128L << 20;

    private final AckedWrites writes;
    private final Writes log;
    private final Space space;

    LargeDeletions(AckedWrites writes, Writes log, Space space) {
        this.writes = writes;
        this.log = log;
        this.space = space;
    }

    CompletableFuture<AckedWrites.Done> delete(DeleteRangeRequest request, Ack ack, RpcCall call) {
        Command.Builder usual = Command.newBuilder().setDeleteRange(request);
        // What was deleted would have to fit into memory for the answer.
        if (request.getRangeEnd().isEmpty() || request.getPrevKv()) {
            return writes.submit(usual, ack, call);
        }
        long bytes = space.diskBytes(request);
        if (bytes > SURELY_LARGE_BYTES && log.allKnow(FEATURE_LEVEL)) {
            return deleteLarge(request, bytes, ack, call);
        }
        return writes.submit(usual, ack, call).exceptionallyCompose(failure -> {
            boolean tooLarge = KvException.causeOf(failure) instanceof KvException.Rejected refused
                    && refused.error() == KvError.COMMAND_CHANGES_TOO_MUCH;
            return tooLarge ? deleteLarge(request, bytes, ack, call) : CompletableFuture.failedFuture(failure);
        });
    }

    private CompletableFuture<AckedWrites.Done> deleteLarge(
            DeleteRangeRequest request, long bytes, Ack ack, RpcCall call) {
        if (!log.allKnow(FEATURE_LEVEL)) {
            return CompletableFuture.failedFuture(new KvException.Rejected(
                    KvError.COMMAND_CHANGES_TOO_MUCH,
                    "that is possible once every member runs the newest version (kv status names the others)"));
        }
        if (!space.isDiskFreeFor(bytes)) {
            return CompletableFuture.failedFuture(new KvException.Failed(
                    KvError.NO_SPACE,
                    "until the next compaction the deleted keys take " + (bytes >> 20)
                            + " MiB more of the disk: free some of it, or delete smaller ranges and compact in"
                            + " between"));
        }
        call.extend(PATIENCE);
        return writes.submit(Command.newBuilder().setDeleteRange(request).setDeletionBounds(BOUNDS), ack, call);
    }
}
