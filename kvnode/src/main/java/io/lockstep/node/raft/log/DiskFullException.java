package io.lockstep.node.raft.log;

import io.lockstep.proto.file.FreeSpace;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Signals that a write to the log failed because the disk is full. The log is unchanged, so the caller may retry the
 * write.
 */
final class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    private DiskFullException(IOException cause) {
        super(cause.getMessage(), cause);
    }

    /**
     * Returns a DiskFullException if a write failed because the disk is full, and the original failure otherwise. Never
     * call this for the failed sync of an append. The kernel may have discarded the unsynced pages, so a retry would
     * not be safe.
     */
    static IOException ifFull(IOException failure, Path path, long bytes) {
        return isFull(failure, path, bytes) ? new DiskFullException(failure) : failure;
    }

    /**
     * Whether a failure was caused by a full disk. Java does not expose the error number, and the error text may be
     * translated, so this method also checks the free space.
     */
    static boolean isFull(IOException failure, Path path, long bytes) {
        return String.valueOf(failure.getMessage()).contains("No space left") || !FreeSpace.fits(path, bytes);
    }
}
