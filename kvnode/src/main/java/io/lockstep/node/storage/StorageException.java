package io.lockstep.node.storage;

/** A failure of the disk or of RocksDB, from which the caller can't recover. */
public final class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StorageException(String message, Throwable cause) {
        super(message, cause);
    }
}
