package io.lockstep.node.rpc.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;

/** An HTTP/1 connection. It serves one request at a time, and reads the next one once the response has been sent. */
final class Http1Link extends ConnectionLink {
    /** How long the connection stays open after its last response, so that a client that is still sending gets no reset instead. */
    private static final long LINGER_MILLIS = 1_000;

    private final RequestDecoder decoder;
    private boolean takesChunks = true;

    /** Whether the current response is the connection's last. */
    private boolean isLast;

    /** Whether the response has ended before the request's body, whose rest is now discarded. */
    private boolean isDiscarding;

    private Http1Link(Channel channel, RequestRouter router) {
        super(channel, router);
        decoder = new RequestDecoder(entrance.limits, this::onHeadBytes);
    }

    static void install(Channel channel, RequestRouter router) {
        Http1Link link = new Http1Link(channel, router);
        channel.pipeline().addLast(new HttpResponseEncoder(), link.decoder, link.handler);
        link.setIdle(true);
    }

    private void onHeadBytes(int bytes, int totalBytes) {
        setIdle(false);
        onReceived(bytes);
        holdRequest(totalBytes, true);
    }

    @Override
    void onMessage(Object message) {
        if (message instanceof HttpRequest head) {
            takesChunks = !head.protocolVersion().equals(HttpVersion.HTTP_1_0);
            isLast = !HttpUtil.isKeepAlive(head) || router().probesOnly();
            onHead(head);
        } else if (message instanceof HttpContent part && part.decoderResult().isFailure()) {
            onBodyFailed(false);
        } else if (message instanceof HttpContent part) {
            onBody(part.content().retain(), part instanceof LastHttpContent);
            if (isDiscarding && isBodyComplete()) {
                isDiscarding = false;
                holdRequest(0, false);
                later(this::next); // the decoder is the caller, and can't be entered again
            }
        }
    }

    /** The start of the next request can't be found after this. */
    @Override
    void onBodyFailed(boolean isLate) {
        isLast = true;
        decoder.discardAll();
        super.onBodyFailed(isLate);
    }

    @Override
    protected void setReading(boolean reading) {
        decoder.want(reading);
    }

    /** An error that precedes the end of the body ends the connection, and says so. An HTTP/1.0 client reads until that end. */
    @Override
    protected void writeHead(HttpResponse head) {
        if (head.status().equals(HttpResponseStatus.CONTINUE)) {
            channel.writeAndFlush(new DefaultFullHttpResponse(head.protocolVersion(), head.status()));
            return;
        }
        if (!HttpUtil.isContentLengthSet(head)) {
            HttpUtil.setTransferEncodingChunked(head, takesChunks);
            isLast |= !takesChunks;
        }
        if (!isBodyComplete() && !head.status().equals(HttpResponseStatus.OK)) {
            isLast = true;
            decoder.discardAll();
        }
        isLast |= entrance.isClosing();
        HttpUtil.setKeepAlive(head, !isLast);
        channel.write(head);
    }

    @Override
    protected ChannelFuture writeBody(ByteBuf part, boolean isEnd) {
        return channel.writeAndFlush(isEnd ? new DefaultLastHttpContent(part) : new DefaultHttpContent(part));
    }

    /**
     * A line is one chunk, as in etcd, since some clients parse each chunk as a message. Netty's encoder takes only whole
     * chunks, so the pieces of a long line bypass it.
     */
    @Override
    protected ChannelFuture writeLine(ByteBuf piece, int offset, int lineBytes) {
        boolean endsLine = offset + piece.readableBytes() == lineBytes;
        ChannelHandlerContext encoder = channel.pipeline().context(HttpResponseEncoder.class);
        if (!takesChunks || encoder == null || (offset == 0 && endsLine)) {
            return super.writeLine(piece, offset, lineBytes);
        }
        if (offset == 0) {
            encoder.write(ByteBufUtil.writeAscii(channel.alloc(), Integer.toHexString(lineBytes + 1) + "\r\n"));
        }
        if (endsLine) {
            ByteBufUtil.writeAscii(piece, "\n\r\n");
        }
        return encoder.writeAndFlush(piece);
    }

    @Override
    protected void onResponseSent() {
        if (isBodyComplete()) {
            next();
        } else if (isLast || entrance.isClosing()) {
            linger();
        } else {
            // The response has not announced a close, so the client may send another request after this body.
            isDiscarding = true;
            holdRequest(0, true);
            decoder.want(true);
        }
    }

    private void next() {
        if (isLast || entrance.isClosing() || !channel.isActive()) {
            abort();
        } else {
            awaitNextRequest();
            setIdle(true);
            decoder.next();
        }
    }

    private void linger() {
        decoder.discardAll();
        if (channel instanceof DuplexChannel duplex && channel.pipeline().get(SslHandler.class) == null) {
            duplex.shutdownOutput();
        }
        channel.eventLoop().schedule(this::abort, LINGER_MILLIS, TimeUnit.MILLISECONDS);
    }
}
