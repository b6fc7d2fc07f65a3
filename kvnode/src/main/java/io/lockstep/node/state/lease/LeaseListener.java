package io.lockstep.node.state.lease;

/** A listener for changes of leases. The apply thread calls it, so it must neither block nor throw. */
public interface LeaseListener {
    /** A listener that ignores all events. */
    LeaseListener NONE = new LeaseListener() {};

    /**
     * Replaces all known leases. Called at startup, after a snapshot is installed, and when this site begins to lead.
     *
     * @param all reads the table each time that it is iterated; valid only during this call
     */
    default void loaded(Iterable<Lease> all) {}

    /** Reports that a lease was granted or renewed, so its TTL starts now. */
    default void begins(Lease lease) {}

    /** Reports that a lease was revoked or has expired. */
    default void ended(long id) {}
}
