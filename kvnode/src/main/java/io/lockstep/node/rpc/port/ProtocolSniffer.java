package io.lockstep.node.rpc.port;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.rpc.grpc.GrpcProtocolNegotiation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the first bytes of a connection, after TLS if there is any, and hands the connection to gRPC or to HTTP/1. It
 * ignores ALPN, because some clients lack it and the bytes are conclusive. Any other protocol closes the connection.
 */
final class ProtocolSniffer extends ByteToMessageDecoder {
    /** As in etcd. */
    private static final int KEEP_ALIVE_SECONDS = 30;

    private final ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
    private final Consumer<ChannelHandlerContext> grpc;
    private final Consumer<ChannelHandlerContext> http1;
    private final long firstBytesTimeoutMillis;
    private final AdmissionControl admission;
    private @Nullable Future<?> timeout;

    /**
     * @param grpc adds gRPC's handlers around this one
     * @param http1 replaces gRPC's handlers with those of HTTP/1
     */
    ProtocolSniffer(
            Consumer<ChannelHandlerContext> grpc,
            Consumer<ChannelHandlerContext> http1,
            long firstBytesTimeoutMillis,
            AdmissionControl admission) {
        this.admission = admission;
        this.grpc = grpc;
        this.http1 = http1;
        this.firstBytesTimeoutMillis = firstBytesTimeoutMillis;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        // TCP keep-alive detects a client that has vanished. It also keeps a firewall from forgetting an idle watch,
        // whose
        // client would miss all later events without an error.
        ctx.channel().config().setOption(ChannelOption.SO_KEEPALIVE, true);
        ctx.channel().config().setOption(EpollChannelOption.TCP_KEEPIDLE, KEEP_ALIVE_SECONDS);
        ctx.channel().config().setOption(EpollChannelOption.TCP_KEEPINTVL, KEEP_ALIVE_SECONDS);
        timeout = ctx.executor().schedule(() -> drop(ctx), firstBytesTimeoutMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        stopTimeout();
        preface.release();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        stopTimeout();
        super.channelInactive(ctx);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (!GrpcProtocolNegotiation.isStart(event)) {
            super.userEventTriggered(ctx, event);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        int readable = Math.min(in.readableBytes(), preface.readableBytes());
        boolean mayBeHttp2 = ByteBufUtil.equals(in, in.readerIndex(), preface, preface.readerIndex(), readable);
        if (mayBeHttp2 && readable < preface.readableBytes()) {
            return;
        }
        if (mayBeHttp2) {
            grpc.accept(ctx);
            ctx.pipeline().remove(this);
        } else if (beginsLikeAMethod(in)) {
            http1.accept(ctx);
            ctx.pipeline().remove(this);
        } else {
            in.skipBytes(in.readableBytes());
            drop(ctx);
        }
    }

    /** Closes a connection that has not begun a known protocol. */
    void drop(ChannelHandlerContext ctx) {
        admission.reportDrop(DropReason.NO_PROTOCOL, ctx.channel().remoteAddress());
        ctx.close();
    }

    private static boolean beginsLikeAMethod(ByteBuf in) {
        int first = in.getByte(in.readerIndex());
        return first >= 'A' && first <= 'Z';
    }

    private void stopTimeout() {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }
}
