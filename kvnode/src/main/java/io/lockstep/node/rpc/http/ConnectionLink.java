package io.lockstep.node.rpc.http;

import io.lockstep.node.base.admission.DropReason;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A link that has a connection to itself. It closes the connection when it is idle, but not under a request that a stop lets finish. */
abstract class ConnectionLink extends HttpLink {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLink.class);

    private @Nullable Future<?> idleTimeout;

    /** The last handler of the pipeline. */
    final ChannelDuplexHandler handler = new ChannelDuplexHandler() {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            try {
                onMessage(message);
            } finally {
                ReferenceCountUtil.release(message);
            }
        }

        // gRPC's server has accepted the connection, and closes it at once when it shuts down.
        @Override
        public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
            if (entrance.isClosing() && isBusy()) {
                channel.closeFuture().addListener(closed -> promise.trySuccess());
            } else {
                ctx.close(promise);
            }
        }

        // Netty also removes all handlers when a connection closes.
        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            setIdle(false);
            onLinkClosed();
        }

        // The cause is a reset, a broken TLS record or an invalid frame, so no response can be sent.
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            LOG.debug("HTTP connection of {} ends", channel.remoteAddress(), cause);
            if (cause instanceof CorruptedWebSocketFrameException) {
                entrance.admission.reportDrop(DropReason.PROTOCOL_ERROR, channel.remoteAddress());
            }
            ctx.close();
        }
    };

    ConnectionLink(Channel channel, RequestRouter router) {
        super(channel, router);
    }

    /** Handles a decoded message, which is released afterwards. */
    abstract void onMessage(Object message);

    final void setIdle(boolean isIdle) {
        if (idleTimeout != null) {
            idleTimeout.cancel(false);
        }
        idleTimeout = isIdle
                ? channel.eventLoop()
                        .schedule(this::abort, entrance.limits.idleTimeout().toMillis(), TimeUnit.MILLISECONDS)
                : null;
    }

    @Override
    protected final void abort() {
        ChannelHandlerContext own = channel.pipeline().context(handler);
        if (own != null) {
            own.close();
        }
    }
}
