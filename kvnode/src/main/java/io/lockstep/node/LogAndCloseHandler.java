package io.lockstep.node;

import io.lockstep.node.base.loops.DaemonThreads;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The default for a node that can't continue: logs an error and closes the node. The process continues. */
final class LogAndCloseHandler implements FatalHandler {
    private static final Logger LOG = LoggerFactory.getLogger(LogAndCloseHandler.class);

    /** Completes with the node once it has started; never completes if startup fails. */
    private final CompletableFuture<KvNode> started = new CompletableFuture<>();

    void started(KvNode node) {
        started.complete(node);
    }

    @Override
    public void onFatal(String what, @Nullable Throwable cause) {
        LOG.error("the node can't continue and is closed: {}", what, cause);
        // Close on a separate thread, because closing may wait for the calling thread.
        started.thenAccept(node -> {
            DaemonThreads.newThread(node::close, "lockstep-close").start();
        });
    }
}
