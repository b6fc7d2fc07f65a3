package io.lockstep.node.raft;

/**
 * Injects partitions and delays into the links between this member and the others, in both directions. Callers' threads
 * and event loops call it before each message is sent and after each is received, so it must not block and must not
 * allocate.
 *
 * <p>A blocked message is lost without an error, as in a partitioned network. Existing connections stay open until they
 * time out, and no new one can be made.
 */
@FunctionalInterface
public interface LinkFaultInjector {
    /** Injects no faults. */
    LinkFaultInjector OPEN = memberId -> true;

    boolean isOpen(long memberId);

    /** Returns how long each message to this member is held back, to simulate a slow link. */
    default long delayNanos(long memberId) {
        return 0;
    }
}
