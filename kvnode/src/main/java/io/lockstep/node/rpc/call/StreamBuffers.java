package io.lockstep.node.rpc.call;

import io.lockstep.node.base.admission.MemoryPlan;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the network buffers of all {@link ResponseWriter}s. Each copies one piece at a time into such a buffer, and the
 * pieces shrink as more of them wait for slow clients. Any event loop may call.
 */
final class StreamBuffers {
    private static final int MAX_PIECE_BYTES = 64 << 10;
    private static final int MIN_PIECE_BYTES = 4 << 10;

    /** Above this size of all pieces, a stream gets only the smallest one. */
    private static final long SPARE_BYTES = MemoryPlan.ofThisProcess().reduced(16 << 20);

    private final AtomicLong usedBytes = new AtomicLong();

    /** Returns the size of the next piece, which must be released once it has been written or has failed. */
    int acquire(int wantedBytes) {
        long share = Math.max(MIN_PIECE_BYTES, (SPARE_BYTES - usedBytes.get()) / 128);
        int bytes = (int) Math.min(Math.min(wantedBytes, MAX_PIECE_BYTES), share);
        usedBytes.addAndGet(bytes);
        return bytes;
    }

    void release(int bytes) {
        usedBytes.addAndGet(-bytes);
    }
}
