package io.lockstep.node.rpc.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.AbstractChannel;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import java.net.SocketAddress;

/**
 * Presents one HTTP/2 stream as a connection with one request, so that the HTTP/1 handlers can serve it with their
 * limits on time and memory. Netty's own stream channels work only if they get all streams of a connection.
 *
 * <p>While the handlers don't read, the body waits here, bounded by the client's flow-control window. Runs on the
 * connection's event loop.
 */
final class Http2StreamAsChannel extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final Http2ResponseWriter responseWriter;
    /** The part of the body that the handlers have not read. It is a plain array, which needs no release. */
    private ByteBuf unread = emptyBuffer();

    private long heldBytes;
    private boolean requestIsWhole;
    private boolean endIsUnread;

    /** Written by the event loop; read by it, and by the threads that write answers. */
    private volatile boolean open = true;

    Http2StreamAsChannel(Channel connection, Http2ResponseWriter responseWriter) {
        super(connection);
        this.responseWriter = responseWriter;
        pipeline().addLast(responseWriter);
    }

    /** Receives a part of the body. Copies it, because it is a slice that would keep the whole socket buffer alive. */
    void onData(ByteBuf data, boolean last) {
        if (!open || requestIsWhole) {
            return;
        }
        unread.writeBytes(data, data.readerIndex(), data.readableBytes());
        requestIsWhole = last;
        endIsUnread = last;
        if (config.isAutoRead()) {
            deliver();
        } else {
            share().hold(data.readableBytes());
            heldBytes += data.readableBytes();
        }
    }

    private void deliver() {
        if (!open || !config.isAutoRead() || !(unread.isReadable() || endIsUnread)) {
            return;
        }
        ByteBuf body = unread;
        boolean last = endIsUnread;
        unread = emptyBuffer();
        endIsUnread = false;
        releaseHeld();
        responseWriter.consumed(body.readableBytes());
        // Drop the data if the request has already been answered. A request that was rejected, for example as too slow,
        // must not run when the rest of it arrives.
        if (!responseWriter.isComplete()) {
            pipeline().fireChannelRead(last ? new DefaultLastHttpContent(body) : new DefaultHttpContent(body));
        }
    }

    private static ByteBuf emptyBuffer() {
        return new UnpooledHeapByteBuf(UnpooledByteBufAllocator.DEFAULT, 0, Integer.MAX_VALUE);
    }

    private HttpMemoryLimiter.Share share() {
        return pipeline().get(HttpTimeoutHandler.class).share();
    }

    private void releaseHeld() {
        if (heldBytes > 0) {
            share().release(heldBytes);
            heldBytes = 0;
        }
    }

    @Override
    protected void doBeginRead() {
        if (unread.isReadable() || endIsUnread) {
            eventLoop().execute(this::deliver);
        }
    }

    @Override
    protected void doClose() {
        open = false;
        releaseHeld();
        responseWriter.end(requestIsWhole);
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer writes) {
        throw new UnsupportedOperationException("only Http2ResponseWriter may write to this stream");
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("a stream can't be bound: it has the address of its connection");
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                promise.setFailure(
                        new UnsupportedOperationException("a stream can't connect: only the client opens streams"));
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return parent().localAddress();
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return parent().remoteAddress();
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
