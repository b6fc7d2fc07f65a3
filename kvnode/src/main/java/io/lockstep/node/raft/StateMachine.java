package io.lockstep.node.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The interface through which the Raft group uses the replicated state.
 *
 * <p>Unless a method's comment names another thread, only the apply thread calls the method. If any of the apply
 * thread's calls throws an exception, the node stops.
 */
public interface StateMachine {
    /**
     * Applies one committed entry. An entry up to {@link #appliedIndex()} was applied before and must change nothing.
     */
    void apply(long index, long term, ByteBuffer entry);

    /** Makes the applied entries visible. Called at the end of each batch of committed entries. */
    void endOfBatch();

    /** Ends the replay of the log by the starting thread. All later entries come from the apply thread. */
    default void endOfReplay() {
        endOfBatch();
    }

    /** Writes the applied state into this directory, which does not exist yet. */
    void checkpoint(Path target) throws IOException;

    /** Replaces the state by this verified checkpoint. */
    void install(Path checkpoint) throws IOException;

    /** The index of the last applied entry. Any thread. */
    long appliedIndex();

    /** Makes the applied state durable, so that the next checkpoint is quick. Called by a background thread; blocks. */
    void flush() throws IOException;

    /** Throws if the contents of a checkpoint are damaged. Reads all of it. Any thread except the apply thread. */
    default void verify(Path checkpoint) throws IOException {}

    /**
     * Verifies the live state in the same way as a checkpoint. If it finds damage, {@link #isDamaged} becomes true.
     * Only one background thread at a time may call this.
     */
    default void verify() throws IOException {}

    /** Whether the state is known to be damaged, so that another member should lead. Any thread may call this. */
    default boolean isDamaged() {
        return false;
    }

    /** Whether a flush and a checkpoint fit on the disk. Any thread may call this. */
    default boolean hasSpaceForSnapshot() {
        return true;
    }

    /** Durably makes the releases that can't read a log in segments refuse this member's data. Starting thread only. */
    default void excludeOldReleases() {}

    /** Counts the starts and ends of background flushes, so it is odd during a flush. Any thread may call this. */
    default long flushCounter() {
        return 0;
    }
}
