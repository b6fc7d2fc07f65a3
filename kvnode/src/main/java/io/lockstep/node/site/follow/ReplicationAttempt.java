package io.lockstep.node.site.follow;

/**
 * One attempt to replicate the source's changes. It may end on its own, and another one may follow. The thread
 * {@code lockstep-site} drives it.
 */
interface ReplicationAttempt {
    void onTick(long nowNanos);

    /** Ends the attempt as soon as possible. Commands that it has already proposed may still be applied. */
    void stop();

    boolean isOver();
}
