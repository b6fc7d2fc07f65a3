package io.lockstep.node.serve.propose;

import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.state.apply.CommandKind;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.proto.log.Command;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Submits commands to the replicated log. Any thread may call, and no method blocks. */
public interface CommandSubmitter {

    /**
     * Refuses a command that this site does not accept in its role. Callers ask before they check the quota or wait for
     * anything, so that a standby always answers with the leading site's addresses.
     *
     * @throws io.lockstep.node.error.KvException.Failed if the command changes keys and this site does not lead
     */
    void requireWritable(CommandKind kind);

    /**
     * Replicates and applies a command.
     *
     * <p>The future completes by the deadline at the latest: with the result, which may be a rejection, or
     * exceptionally with a {@link io.lockstep.node.error.KvException}. If the caller cancels it, a command that is not
     * in the log yet may be dropped.
     *
     * @param command must not have an origin yet
     * @param deadlineNanos on the clock of {@link System#nanoTime}
     * @param maxExtensionNanos by how much the deadline is postponed at most, while the command is in flight and this
     *     member works on a long command
     */
    CompletableFuture<CommandResult> propose(
            Command.Builder command, ClientId client, long deadlineNanos, long maxExtensionNanos);

    /**
     * Submits a command, and completes once the leader has accepted it. If the command is lost or rejected later, that
     * shows only in the metrics. Earlier failures are the same as for {@link #propose}.
     */
    CompletableFuture<Void> accept(Command.Builder command, ClientId client, long deadlineNanos);

    /**
     * Waits until all members have applied everything that this node has applied now. Returns the ids of those that
     * have not confirmed it by the deadline or are considered down. Returns at once if too many writes are waiting.
     * Never fails.
     *
     * @param responseBytes the size of the response that is held meanwhile
     */
    CompletableFuture<List<Long>> appliedEverywhere(ClientId client, long responseBytes, long deadlineNanos);

    /** Completes once the history up to this compacted revision has been deleted from this member's disk. */
    CompletableFuture<Void> compactedOnDisk(long revision);

    /** How many batches of numbered writes this member has applied. */
    long executedBatches();
}
