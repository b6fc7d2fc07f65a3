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

    /** Classifies a failed write. Never pass the failed sync of an append: the kernel may have dropped its pages. */
    static IOException ifFull(IOException failure, Path path, long bytes) {
        return isFull(failure, path, bytes) ? new DiskFullException(failure) : failure;
    }

    /** Java gives no error number, and its text may be translated, so the free space counts too. */
    static boolean isFull(IOException failure, Path path, long bytes) {
        return String.valueOf(failure.getMessage()).contains("No space left") || !FreeSpace.fits(path, bytes);
    }
}
