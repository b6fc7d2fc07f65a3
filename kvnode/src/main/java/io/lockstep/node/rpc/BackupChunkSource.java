package io.lockstep.node.rpc;

import com.google.protobuf.ByteString;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A backup that is read piece by piece. Its methods access the disk, and only one thread may call at a time. */
public interface BackupChunkSource extends AutoCloseable {
    /** Returns how many bytes follow the piece that was returned last, not counting the digest. */
    long remainingBytes();

    /** Returns the next piece, or null at the end. The last piece is the digest of all the others. */
    @Nullable
    ByteString next() throws IOException;

    /** Releases the backup's disk space. */
    @Override
    void close() throws IOException;
}
