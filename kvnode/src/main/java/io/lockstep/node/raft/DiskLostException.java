package io.lockstep.node.raft;

/**
 * Signals that an initial member has lost its disk: its cluster is already running without it. It stops the Raft group,
 * and is used only if lost members are to be replaced. The member has neither voted nor stored an entry, so its node
 * may restart and ask to join.
 */
public final class DiskLostException extends Exception {
    private static final long serialVersionUID = 1L;

    public DiskLostException() {
        super("this node asks to be replaced", null, false, false);
    }
}
