package io.lockstep.node.state.apply;

import com.google.protobuf.Message;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.writer.DeduplicationTable;
import io.lockstep.node.state.writer.StoredWriteOutcomes;
import io.lockstep.proto.batch.BatchMessages;
import io.lockstep.proto.log.BatchedWrite;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.NumberedBatch;
import io.lockstep.proto.log.WriteOutcome;
import io.lockstep.proto.log.WriterRecord;
import io.lockstep.proto.timeline.TimelineLists;
import io.lockstep.proto.write.BatchResponse;
import io.lockstep.proto.write.WriteError;
import io.lockstep.proto.write.WriteResult;
import java.util.ArrayList;
import java.util.List;

/**
 * Executes one batch of numbered writes. A <em>numbered write</em> has a request id, which lets the cluster recognize a
 * retry and return the stored outcome instead of executing the write again.
 *
 * <p>Each write in the batch is atomic by itself, is checked separately, and gets its own revision. The whole batch is
 * a single command, so the writes and their stored outcomes reach the database together.
 */
@ApplyThread
final class NumberedBatchExecutor {
    private final CommandExecutor executor;
    private final Command envelope;
    private final BatchResponse.Builder response = BatchResponse.newBuilder();
    private final List<WriteOutcome> outcomes = new ArrayList<>();

    /** How much the remaining writes may change before the batch ends early. */
    private long leftBytes;

    NumberedBatchExecutor(CommandExecutor executor, Command envelope, long maxChangeBytes) {
        this.executor = executor;
        this.envelope = envelope;
        this.leftBytes = maxChangeBytes;
    }

    /** Whether the command is a batch whose first write may turn out to be a large deletion. */
    static boolean mayDeleteMuch(Command command) {
        return command.getBatch().getWritesCount() > 0
                && command.getBatch().getWrites(0).getCommand().hasDeletionBounds();
    }

    /** Returns the {@link BatchResponse} of a new batch, or the {@link WriterRecord} of a repeated one. */
    Message execute(DeduplicationTable table) {
        NumberedBatch batch = envelope.getBatch();
        long timeline = TimelineLists.newestId(executor.sites().record().getTimelinesList());
        WriterRecord known = table.find(batch, envelope.getUser(), timeline);
        if (known != null) {
            return known;
        }
        for (int next = 0; next < batch.getWritesCount() && leftBytes > 0; next++) {
            BatchedWrite write = batch.getWrites(next);
            if (write.hasRejected()) {
                reject(write.getRejected());
            } else {
                execute(signed(write.getCommand()));
            }
        }
        table.remember(batch, envelope.getUser(), outcomes);
        return response.build();
    }

    private Command signed(Command write) {
        if (envelope.getUser().isEmpty() && envelope.getProposerWallMillis() == 0) {
            return write;
        }
        return write.toBuilder()
                .setUser(envelope.getUser())
                .setAuthRevision(envelope.getAuthRevision())
                .setProposerWallMillis(envelope.getProposerWallMillis())
                .build();
    }

    private void execute(Command write) {
        try {
            accept(
                    write.hasDeletionBounds()
                            ? write.toBuilder().clearDeletionBounds().build()
                            : write);
        } catch (KvException.Rejected rejected) {
            if (rejected.error() == KvError.COMMAND_CHANGES_TOO_MUCH
                    && write.hasDeleteRange()
                    && !write.getDeleteRange().getPrevKv()) {
                deleteLarge(write);
            } else {
                reject(StoredWriteOutcomes.error(rejected));
            }
        }
    }

    /**
     * A large deletion must be the batch's only write. If others precede it, the writer must send it in its next batch.
     */
    private void deleteLarge(Command write) {
        leftBytes = 0;
        if (!outcomes.isEmpty()) {
            return;
        }
        try {
            if (!write.hasDeletionBounds()) {
                throw new KvException.Rejected(
                        KvError.NO_SPACE,
                        "the deleted keys stay in history until the next compaction, and the disk has too little space for that: free some space, or delete smaller ranges and compact in between");
            }
            accept(write);
        } catch (KvException.Rejected rejected) {
            reject(StoredWriteOutcomes.error(rejected));
        }
    }

    private void accept(Command write) {
        WriteResult.Builder result =
                BatchMessages.result(executor.atomically(write)).setRevision(executor.revision());
        leftBytes -= executor.changedBytes();
        outcomes.add(StoredWriteOutcomes.of(result));
        KvException unanswered = executor.whyUnanswered(); // of this member only, so it is not among the outcomes
        if (unanswered instanceof KvException.Unknown) {
            result.setUnanswered(StoredWriteOutcomes.error(unanswered));
        } else if (unanswered != null) {
            result.setRejected(StoredWriteOutcomes.error(unanswered));
        }
        response.addResults(result);
    }

    private void reject(WriteError why) {
        WriteResult.Builder result =
                WriteResult.newBuilder().setRevision(executor.revision()).setRejected(why);
        outcomes.add(StoredWriteOutcomes.of(result));
        response.addResults(result);
    }
}
