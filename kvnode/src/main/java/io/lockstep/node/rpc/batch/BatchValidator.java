package io.lockstep.node.rpc.batch;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.kv.LargeDeleteRangeHandler;
import io.lockstep.node.rpc.kv.WriteCommandFactory;
import io.lockstep.node.serve.upkeep.SpaceGuard;
import io.lockstep.node.state.apply.CommandKind;
import io.lockstep.node.state.writer.StoredWriteOutcomes;
import io.lockstep.proto.batch.BatchMessages;
import io.lockstep.proto.log.BatchedWrite;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.write.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Validates each write of a batch like a plain call. An invalid write still goes into the log, as a rejection, because
 * another member with other settings or more space may have executed an earlier attempt.
 */
record BatchValidator(WriteCommandFactory commands, Authorization authorization, SpaceGuard quota) {
    CompletableFuture<List<BatchedWrite>> check(List<Write> writes, RpcCall call) {
        if (writes.isEmpty() || writes.size() > BatchMessages.MAX_WRITES) {
            throw new KvException.Rejected(
                    KvError.BATCH_INVALID,
                    "the batch has " + writes.size() + " writes: send 1 to " + BatchMessages.MAX_WRITES);
        }
        List<CompletableFuture<BatchedWrite>> all = new ArrayList<>(writes.size());
        for (Write write : writes) {
            if (writes.size() > 1 && BatchMessages.mustBeAlone(write)) {
                throw new KvException.Rejected(
                        KvError.BATCH_INVALID, "send a write with " + BatchMessages.ack(write) + " by itself");
            }
            all.add(check(write, all.isEmpty(), call).exceptionally(BatchValidator::rejected));
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> all.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<BatchedWrite> check(Write write, boolean first, RpcCall call) {
        try {
            Command.Builder command = commands.of(write, call);
            if (first && write.hasDeleteRange()) {
                LargeDeleteRangeHandler.allow(command, quota, call);
            }
            return authorization.authorizeCommand(command, call).thenCompose(signed -> withinQuota(signed, call));
        } catch (KvException.Rejected invalid) {
            return CompletableFuture.failedFuture(invalid);
        }
    }

    private CompletableFuture<BatchedWrite> withinQuota(Command.Builder command, RpcCall call) {
        long costBytes = CommandKind.of(command).costBytes(command);
        if (costBytes > 0 && !quota.hasSpaceFor(costBytes)) {
            return quota.raiseAlarm(call.deadlineNanos())
                    .thenApply(raised -> rejected(new KvException.Rejected(KvError.NO_SPACE)));
        }
        return CompletableFuture.completedFuture(BatchedWrite.newBuilder()
                .setCommand(command.clearUser().clearAuthRevision())
                .build());
    }

    /**
     * An outdated token is not the outcome of a single write. It fails the whole batch, which the client repeats after
     * logging in.
     */
    private static BatchedWrite rejected(Throwable failure) {
        if (KvException.causeOf(failure) instanceof KvException.Rejected why
                && why.error() != KvError.INVALID_AUTH_TOKEN
                && why.error() != KvError.AUTH_OLD_REVISION
                && why.error() != KvError.USER_EMPTY) {
            return BatchedWrite.newBuilder()
                    .setRejected(StoredWriteOutcomes.error(why))
                    .build();
        }
        throw new CompletionException(KvException.causeOf(failure));
    }
}
