package io.lockstep.node.rpc.response;

import io.lockstep.api.RangeResponse;
import io.lockstep.node.state.mvcc.PairBuffer;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The place for a response that is not built on the heap: a file, or network buffers from which it is sent without another
 * copy. The call owns it, so it is released however the call ends. One thread at a time uses it.
 */
public final class OffHeapResponse {
    /** Netty pools pieces of this size. A single large buffer would be allocated and zeroed for each call. */
    private static final int PIECE_BYTES = 128 << 10;

    private final @Nullable ByteBufAllocator allocator;
    private final List<ByteBuf> pieces = new ArrayList<>();
    private @Nullable PairBuffer pairs;

    private @Nullable SpilledResponse file;

    /** @param allocator null if the response can't be sent from network buffers */
    public OffHeapResponse(@Nullable ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    public void setFile(SpilledResponse response) {
        file = response;
    }

    public @Nullable SpilledResponse file() {
        return file;
    }

    public boolean hasBuffers() {
        return allocator != null;
    }

    /** Begins the response to a range in network buffers. */
    public PairBuffer open() {
        pairs = new PairBuffer(() -> insert(pieces.size(), PIECE_BYTES)
                .writerIndex(PIECE_BYTES)
                .nioBuffer()
                .slice());
        return pairs;
    }

    /** Completes the response with its remaining fields, and returns its size. */
    public int finish(RangeResponse rest) {
        int pairBytes = Objects.requireNonNull(pairs).sizeBytes();
        byte[] head =
                RangeResponse.newBuilder().setHeader(rest.getHeader()).build().toByteArray();
        byte[] tail = rest.toBuilder().clearHeader().build().toByteArray();
        // A partly filled piece is replaced, so that an unread response holds no more memory than its size.
        int fullPieces = pairBytes / PIECE_BYTES;
        int leftBytes = pairBytes % PIECE_BYTES;
        ByteBuf end = insert(pieces.size(), leftBytes + tail.length);
        if (leftBytes > 0) {
            end.writeBytes(pieces.get(fullPieces), 0, leftBytes);
            pieces.remove(fullPieces).release();
        }
        end.writeBytes(tail);
        insert(0, head.length).writeBytes(head);
        return head.length + pairBytes + tail.length;
    }

    private ByteBuf insert(int index, int bytes) {
        ByteBuf piece = Objects.requireNonNull(allocator).directBuffer(bytes, bytes);
        pieces.add(index, piece);
        return piece;
    }

    /** Returns the finished message, which the caller must release, or null if there is none. */
    public @Nullable ByteBuf take() {
        if (pieces.isEmpty()) {
            return null;
        }
        ByteBuf message =
                pieces.get(0).alloc().compositeDirectBuffer(Integer.MAX_VALUE).addComponents(true, pieces);
        pieces.clear();
        return message;
    }

    /** Releases the buffers and deletes the file. Another response may begin afterwards. */
    public void discard() {
        pieces.forEach(ByteBuf::release);
        pieces.clear();
        if (file != null) {
            file.close();
            file = null;
        }
    }
}
