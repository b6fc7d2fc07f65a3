package io.lockstep.node.rpc.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.ByteToMessageDecoder;

/**
 * Joins an incomplete frame with the next read, and drops the frames before it. Netty's cumulator keeps those for 16
 * reads, so each connection with a large request would hold a megabyte that no budget counts.
 */
final class CompactCumulator implements ByteToMessageDecoder.Cumulator {
    @Override
    public ByteBuf cumulate(ByteBufAllocator allocator, ByteBuf earlier, ByteBuf read) {
        if (earlier.readerIndex() == 0 || !earlier.isReadable() || read.readableBytes() <= earlier.writableBytes()) {
            return ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(allocator, earlier, read);
        }
        try {
            ByteBuf joined = allocator
                    .buffer(earlier.readableBytes() + read.readableBytes())
                    .writeBytes(earlier)
                    .writeBytes(read);
            earlier.release();
            return joined;
        } finally {
            read.release();
        }
    }
}
