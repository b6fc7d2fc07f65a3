package io.lockstep.node.rpc.http;

import io.lockstep.node.rpc.ResponseReceiver;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelProgressiveFuture;
import io.netty.channel.ChannelProgressiveFutureListener;
import java.util.concurrent.atomic.AtomicLong;

/** The client of one HTTP request. */
final class HttpReceiver implements ResponseReceiver, ChannelProgressiveFutureListener {
    private final ChannelHandlerContext ctx;

    /** Grows with each part of the answer that reaches the socket. Written by the event loop, read by the ticking thread. */
    private final AtomicLong progress = new AtomicLong();

    HttpReceiver(ChannelHandlerContext ctx) {
        this.ctx = ctx;
    }

    ChannelHandlerContext context() {
        return ctx;
    }

    ChannelFuture send(Object part) {
        return ctx.writeAndFlush(part, ctx.newProgressivePromise().addListener(this));
    }

    @Override
    public void operationProgressed(ChannelProgressiveFuture write, long sent, long total) {
        progress.incrementAndGet();
    }

    @Override
    public void operationComplete(ChannelProgressiveFuture write) {
        progress.incrementAndGet();
    }

    @Override
    public long progress() {
        // TLS reports no progress, but its records leave the channel's queue one by one.
        return progress.get() - ctx.channel().bytesBeforeWritable();
    }

    @Override
    public void abort() {
        ctx.close();
    }
}
