package io.lockstep.node.serve.read;

/**
 * Gives reads a proven upper bound on how stale this node's state is. Any thread may call these methods, and none of
 * them blocks.
 */
public interface StalenessProvider {
    /** Returned instead of an age when no bound is proven. */
    long UNPROVEN = StalenessBound.UNPROVEN;

    /** Returns the newest proof. A reader must call this before it acquires its view. */
    Proof newest();

    /** Records that a client has asked for the bound, so that it is refreshed more often. */
    void asked();

    /** A proof that any view acquired later has every write that was acknowledged up to a certain moment. */
    @FunctionalInterface
    interface Proof {
        /** Returns the milliseconds since that moment, rounded up; {@link #UNPROVEN} if they can't be known. */
        long ageMillis();
    }
}
