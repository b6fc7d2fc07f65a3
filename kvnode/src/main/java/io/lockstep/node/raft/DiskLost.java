package io.lockstep.node.raft;

/**
 * The cause with which a founder's group stops if its cluster already runs without it, and lost members are to be
 * replaced. The founder has neither voted nor stored an entry, so its node may start again and ask to join.
 */
public final class DiskLost extends Exception {
    private static final long serialVersionUID = 1L;

    DiskLost() {
        super("this node asks to be replaced", null, false, false);
    }
}
