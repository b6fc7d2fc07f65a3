package io.lockstep.node.raft;

/**
 * Decides whether messages pass between this member and another one, in either direction. It is called before each
 * message is sent and after each is received, by callers' threads and event loops, so it must not block and must not
 * allocate.
 *
 * <p>A message that does not pass is lost without an error, as in a partitioned network. Existing connections stay open
 * until they time out, and no new one can be made.
 */
@FunctionalInterface
public interface PeerLinkGate {
    /** The gate that lets every message through. */
    PeerLinkGate OPEN = memberId -> true;

    boolean isOpen(long memberId);

    /** Returns how long each message to this member is held back, to simulate a slow link. */
    default long delayNanos(long memberId) {
        return 0;
    }
}
