package io.lockstep.node.state.storage;

import org.rocksdb.RocksDBException;

/** A failure of the disk or of RocksDB, from which the caller can't recover. */
public final class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StorageException(String message) {
        super(message);
    }

    public StorageException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Whether a file does not hold what was written to it. */
    public boolean isDamage() {
        return getCause() instanceof SstVerifier.Damaged
                || (getCause() instanceof RocksDBException e && SstVerifier.isDamage(e));
    }
}
