package io.lockstep.bench.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;

/** The first bytes of a value, which hold the number of the put that wrote it. */
final class PutNumberHeader {
    static final int BYTES = Integer.BYTES;

    private PutNumberHeader() {}

    static ByteString value(int put, int size) {
        return UnsafeByteOperations.unsafeWrap(
                ByteBuffer.allocate(size).putInt(put).rewind());
    }

    /** Returns the number of the put that wrote this value, or a negative number if this run did not write it. */
    static int putOf(ByteString value) {
        return value.size() < BYTES ? -1 : value.asReadOnlyByteBuffer().getInt();
    }
}
