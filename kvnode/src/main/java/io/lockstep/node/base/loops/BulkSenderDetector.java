package io.lockstep.node.base.loops;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Notices a client that its small receive buffer holds back. Runs on the connection's event loop. */
final class BulkSenderDetector extends ChannelInboundHandlerAdapter {
    /** A buffer lets half of its size through in a round trip, and less if the member is busy. */
    private static final int ROUND_TRIPS = 8;

    private final long periodNanos;
    private final LongSupplier nanoTime;
    private final BooleanSupplier grow;
    private long begunNanos;
    private long bytes;

    /** @param grow enlarges the buffer. If it returns false, it is called again at a later read */
    BulkSenderDetector(long roundTripMicros, LongSupplier nanoTime, BooleanSupplier grow) {
        this.periodNanos = ROUND_TRIPS * TimeUnit.MICROSECONDS.toNanos(roundTripMicros);
        this.nanoTime = nanoTime;
        this.grow = grow;
        this.begunNanos = nanoTime.getAsLong();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        long nowNanos = nanoTime.getAsLong();
        if (nowNanos - begunNanos > periodNanos) {
            begunNanos = nowNanos;
            bytes = 0;
        }
        bytes += message instanceof ByteBuf read ? read.readableBytes() : 0;
        if (bytes >= SocketBufferBudget.SMALL_BYTES && grow.getAsBoolean()) {
            ctx.pipeline().remove(this);
        }
        ctx.fireChannelRead(message);
    }
}
