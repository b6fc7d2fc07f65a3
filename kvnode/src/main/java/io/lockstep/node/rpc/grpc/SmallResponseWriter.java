package io.lockstep.node.rpc.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2RemoteFlowController.FlowControlled;
import io.netty.handler.codec.http2.Http2Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the headers, the message and the trailers of a response as one buffer. Netty's encoder would use six buffers
 * and as many promises. Netty still compresses the headers, and its flow control still decides when to write how much.
 */
final class SmallResponseWriter implements FlowControlled {
    /** The largest response that is written this way. Every HTTP/2 client accepts frames of this size. */
    static final int MAX_BYTES = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;

    /** The initial buffer space for three frame headers and the usual HTTP headers. The buffer grows if it has to. */
    private static final int FRAMING_BYTES = 128;

    private final GrpcConnection connection;
    private final Http2Stream stream;
    private final byte[] message;
    private final Http2Headers trailers;
    private int sentBytes;
    private @Nullable ChannelFuture lastWrite;

    /** @param message not empty, since it has gRPC's prefix */
    SmallResponseWriter(GrpcConnection connection, Http2Stream stream, byte[] message, Http2Headers trailers) {
        this.connection = connection;
        this.stream = stream;
        this.message = message;
        this.trailers = trailers;
    }

    @Override
    public int size() {
        return message.length - sentBytes;
    }

    @Override
    public void write(ChannelHandlerContext ctx, int allowedBytes) {
        int bytes = Math.min(allowedBytes, size());
        lastWrite = writeAsOne(ctx, bytes);
        sentBytes += bytes;
    }

    private ChannelFuture writeAsOne(ChannelHandlerContext ctx, int bytes) {
        ByteBuf frames = ctx.alloc().ioBuffer(FRAMING_BYTES + bytes);
        try {
            if (sentBytes == 0) {
                addHeaders(frames, GrpcHeaders.RESPONSE, 0);
            }
            addFrameHead(frames, bytes, Http2FrameTypes.DATA, 0);
            frames.writeBytes(message, sentBytes, bytes);
            if (bytes == size()) {
                addHeaders(frames, trailers, Http2Flags.END_STREAM);
            }
        } catch (Http2Exception tooLargeForTheClient) {
            // Close the connection. The header compression may have recorded headers that the client will never see, so
            // the client could not decode later responses.
            frames.release();
            return ctx.close();
        }
        return ctx.write(frames);
    }

    private void addHeaders(ByteBuf frames, Http2Headers headers, int flags) throws Http2Exception {
        int start = frames.writerIndex();
        addFrameHead(frames, 0, Http2FrameTypes.HEADERS, flags | Http2Flags.END_HEADERS);
        // Netty's header encoder is also its own configuration object, which is the only way to reach it.
        ((Http2HeadersEncoder) connection.handler().encoder().configuration().headersConfiguration())
                .encodeHeaders(stream.id(), headers, frames);
        frames.setMedium(start, frames.writerIndex() - start - Http2CodecUtil.FRAME_HEADER_LENGTH);
    }

    private void addFrameHead(ByteBuf frames, int length, byte type, int flags) {
        frames.writeInt(length << Byte.SIZE | type).writeByte(flags).writeInt(stream.id());
    }

    @Override
    public void writeComplete() {
        if (lastWrite != null) {
            connection.handler().closeStreamLocal(stream, lastWrite);
        }
    }

    @Override
    public void error(ChannelHandlerContext ctx, Throwable cause) {
        // The stream or the connection is closed, which ends the call. There is no buffer to release.
    }

    @Override
    public boolean merge(ChannelHandlerContext ctx, FlowControlled next) {
        return false;
    }
}
