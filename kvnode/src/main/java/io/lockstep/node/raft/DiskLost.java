package io.lockstep.node.raft;

/**
 * Stops the Raft group of an initial member that finds its cluster already running without it, if lost members are to
 * be replaced. The member has neither voted nor stored an entry, so its node may restart and ask to join.
 */
public final class DiskLost extends Exception {
    private static final long serialVersionUID = 1L;

    DiskLost() {
        super("this node asks to be replaced", null, false, false);
    }
}
