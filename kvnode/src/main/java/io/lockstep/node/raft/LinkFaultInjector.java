package io.lockstep.node.raft;

/**
 * Injects partitions and delays into the links between this member and its peers, in both directions.
 *
 * <p>The transport calls the injector before it sends each message and after it receives each message. These calls run
 * on the senders' threads and on event loops, so the injector must not block and must not allocate.
 *
 * <p>A blocked message is lost without an error, as in a partitioned network. Existing connections stay open until they
 * time out, and no new connection can be established.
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
