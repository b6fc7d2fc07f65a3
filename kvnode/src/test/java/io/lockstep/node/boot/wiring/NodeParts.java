package io.lockstep.node.boot.wiring;

import io.lockstep.node.KvNode;
import io.lockstep.node.NodeInternals;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Lets tests reach a node's log and state without the checks of its client port. */
public final class NodeParts {
    private NodeParts() {}

    public static CompletableFuture<CommandResult> propose(KvNode node, Command.Builder command, Duration timeout) {
        return NodeInternals.of(node)
                .running()
                .replication()
                .proposer
                .propose(command, System.nanoTime() + timeout.toNanos());
    }

    public static int featureLevel(KvNode node) {
        return NodeInternals.of(node).running().storage().state.level().inUse();
    }

    /** The caller closes the view. */
    public static ReadView view(KvNode node) {
        return NodeInternals.of(node).running().storage().view();
    }
}
