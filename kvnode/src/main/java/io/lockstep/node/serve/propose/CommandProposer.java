package io.lockstep.node.serve.propose;

import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.proto.log.Command;
import java.util.concurrent.CompletableFuture;

/** Proposes the node's own commands to the replicated log. */
@FunctionalInterface
public interface CommandProposer {
    /**
     * Proposes the command. Completes by the deadline, with the result or a {@link io.lockstep.node.error.KvException}.
     *
     * @param deadlineNanos on the clock of {@link System#nanoTime}
     */
    CompletableFuture<CommandResult> propose(Command.Builder command, long deadlineNanos);
}
