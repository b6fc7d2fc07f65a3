package io.lockstep.node.state.storage;

/** Keeps a batch atomic while {@link ApplyBatch} writes it to the database in pieces. Apply thread only. */
public interface SpillGuard {
    /**
     * Called before the first piece. Until {@link #end}, readers and a restart must find the database as it is now.
     *
     * @return false if the batch must stay in memory
     */
    boolean begin();

    /** Called before each piece. It may block until the disk has space for so many bytes. */
    default void beforePiece(long bytes) {}

    /** Called after the last piece. */
    default void end() {}
}
