package io.lockstep.node.rpc.port;

import io.lockstep.api.RangeResponse;
import io.lockstep.node.rpc.DirectResponse;
import io.lockstep.node.state.mvcc.PairBuffer;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Builds a gRPC message in pieces that netty pools. A single large buffer would be allocated and zeroed for each call. */
final class PooledResponse implements DirectResponse {
    private static final int PIECE_BYTES = 128 << 10;

    private final IntFunction<ByteBuf> allocator;
    private final List<ByteBuf> pieces = new ArrayList<>();
    private @Nullable PairBuffer pairs;

    PooledResponse(IntFunction<ByteBuf> allocator) {
        this.allocator = allocator;
    }

    @Override
    public PairBuffer open() {
        pairs = new PairBuffer(() -> insert(pieces.size(), PIECE_BYTES)
                .writerIndex(PIECE_BYTES)
                .nioBuffer()
                .slice());
        return pairs;
    }

    @Override
    public int finish(RangeResponse rest) {
        int pairBytes = Objects.requireNonNull(pairs).sizeBytes();
        byte[] head =
                RangeResponse.newBuilder().setHeader(rest.getHeader()).build().toByteArray();
        byte[] tail = rest.toBuilder().clearHeader().build().toByteArray();
        // A partly filled piece is replaced, so that an unread answer holds no more memory than its size.
        int fullPieces = pairBytes / PIECE_BYTES;
        int leftBytes = pairBytes % PIECE_BYTES;
        ByteBuf end = insert(pieces.size(), leftBytes + tail.length);
        if (leftBytes > 0) {
            end.writeBytes(pieces.get(fullPieces), 0, leftBytes);
            pieces.remove(fullPieces).release();
        }
        end.writeBytes(tail);
        int sizeBytes = head.length + pairBytes + tail.length;
        insert(0, GrpcConnection.PREFIX_BYTES + head.length)
                .writeByte(0)
                .writeInt(sizeBytes)
                .writeBytes(head);
        return sizeBytes;
    }

    private ByteBuf insert(int index, int bytes) {
        ByteBuf piece = allocator.apply(bytes);
        pieces.add(index, piece);
        return piece;
    }

    /** Returns the finished message, which the caller must release, or null if there is none. */
    @Nullable
    ByteBuf take() {
        if (pieces.isEmpty()) {
            return null;
        }
        ByteBuf message =
                pieces.get(0).alloc().compositeDirectBuffer(Integer.MAX_VALUE).addComponents(true, pieces);
        pieces.clear();
        return message;
    }

    @Override
    public void discard() {
        pieces.forEach(ByteBuf::release);
        pieces.clear();
    }
}
