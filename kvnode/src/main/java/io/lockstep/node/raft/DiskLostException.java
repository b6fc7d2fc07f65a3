package io.lockstep.node.raft;

/**
 * Signals that this node is one of the initial members and has lost its disk: its cluster is already running without
 * it.
 *
 * <p>The Raft group stops with this exception only if the node is configured to replace lost members. The node has
 * neither voted nor stored an entry, so it may safely restart and ask to join the cluster.
 */
public final class DiskLostException extends Exception {
    private static final long serialVersionUID = 1L;

    public DiskLostException() {
        super("this node asks to be replaced", null, false, false);
    }
}
