package io.lockstep.node.rpc.port;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** A gRPC client for tests that choose every frame. Frames leave together, when it is flushed or starts to read. */
final class RawHttp2 implements AutoCloseable {
    private static final int PREFIX_BYTES = 5;

    private final Socket socket;
    private final DataOutputStream out;
    private final DataInputStream in;
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
    private final Map<Integer, Response> responses = new HashMap<>();

    record Frame(int type, int stream, ByteString payload) {}

    /** What has arrived on one stream. */
    static final class Response {
        /** Headers and trailers. */
        final Map<String, String> fields = new HashMap<>();

        ByteString data = ByteString.EMPTY;
        boolean ended;

        /** gRPC names the compressions that it accepts in each response; a direct response does not. */
        boolean isDirect() {
            return !fields.containsKey("grpc-accept-encoding");
        }

        ByteString message() {
            return data.substring(PREFIX_BYTES);
        }
    }

    RawHttp2(TestPort port, Http2Settings settings) throws IOException {
        socket = port.connect();
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 1 << 16));
        in = new DataInputStream(socket.getInputStream());
        out.writeBytes(SniffingTest.PREFACE);
        ByteBuffer payload = ByteBuffer.allocate(6 * settings.size());
        settings.forEach((name, value) -> payload.putChar(name).putInt(value.intValue()));
        frame(Http2FrameTypes.SETTINGS, 0, 0, payload.array());
        // Later frames then reach the server in the reads that the test intends.
        await(Http2FrameTypes.SETTINGS);
        await(Http2FrameTypes.SETTINGS);
    }

    static Http2Headers headersOf(MethodDescriptor<?, ?> method) {
        return new DefaultHttp2Headers(false)
                .method("POST")
                .scheme("http")
                .path("/" + method.getFullMethodName())
                .authority("localhost")
                .add("content-type", "application/grpc")
                .add("te", "trailers");
    }

    /** With gRPC's prefix. */
    static byte[] framed(Message message) {
        byte[] bytes = message.toByteArray();
        return ByteBuffer.allocate(PREFIX_BYTES + bytes.length)
                .put((byte) 0)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }

    RawHttp2 call(int stream, MethodDescriptor<?, ?> method, Message request) throws IOException {
        return headers(stream, headersOf(method)).data(stream, framed(request), true);
    }

    RawHttp2 headers(int stream, Http2Headers headers) throws IOException {
        ByteBuf block = Unpooled.buffer();
        try {
            encoder.encodeHeaders(stream, headers, block);
        } catch (Http2Exception e) {
            throw new IOException(e);
        }
        return frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, ByteBufUtil.getBytes(block));
    }

    RawHttp2 data(int stream, byte[] bytes, boolean last) throws IOException {
        return frame(Http2FrameTypes.DATA, last ? Http2Flags.END_STREAM : 0, stream, bytes);
    }

    RawHttp2 reset(int stream) throws IOException {
        return frame(Http2FrameTypes.RST_STREAM, 0, stream, number((int) Http2Error.CANCEL.code()));
    }

    RawHttp2 allow(int stream, int bytes) throws IOException {
        return frame(Http2FrameTypes.WINDOW_UPDATE, 0, stream, number(bytes));
    }

    RawHttp2 acknowledgeSettings() throws IOException {
        return frame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0, new byte[0]);
    }

    RawHttp2 ping() throws IOException {
        return frame(Http2FrameTypes.PING, 0, 0, new byte[Long.BYTES]);
    }

    private static byte[] number(int value) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
    }

    private RawHttp2 frame(int type, int flags, int stream, byte[] payload) throws IOException {
        out.writeInt(payload.length << Byte.SIZE | type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
        return this;
    }

    void flush() throws IOException {
        out.flush();
    }

    /** Reads until the stream has ended. */
    Response answer(int stream) throws IOException {
        flush();
        while (!soFar(stream).ended) {
            Frame frame = read();
            if (frame.type == Http2FrameTypes.GO_AWAY) {
                throw new AssertionError(
                        "disconnected: " + frame.payload.substring(8).toStringUtf8());
            }
        }
        return soFar(stream);
    }

    Response soFar(int stream) {
        return responses.computeIfAbsent(stream, id -> new Response());
    }

    /** Reads until a frame of this type arrives. */
    Frame await(int type) throws IOException {
        if (type != Http2FrameTypes.GO_AWAY) {
            flush();
        }
        Frame frame;
        do {
            frame = read();
        } while (frame.type != type);
        return frame;
    }

    private Frame read() throws IOException {
        int lengthAndType = in.readInt();
        boolean last = (in.readByte() & Http2Flags.END_STREAM) != 0;
        int stream = in.readInt();
        byte[] payload = in.readNBytes(lengthAndType >>> Byte.SIZE);
        Frame frame = new Frame(lengthAndType & 0xff, stream, ByteString.copyFrom(payload));
        Response response = soFar(stream);
        if (frame.type == Http2FrameTypes.HEADERS) {
            decode(stream, payload)
                    .forEach(field -> response.fields.put(
                            field.getKey().toString(), field.getValue().toString()));
            response.ended = last;
        } else if (frame.type == Http2FrameTypes.DATA) {
            response.data = response.data.concat(frame.payload);
            response.ended = last;
        } else if (frame.type == Http2FrameTypes.RST_STREAM && !response.ended) {
            response.fields.put(
                    "reset", Integer.toString(ByteBuffer.wrap(payload).getInt()));
            response.ended = true;
        }
        return frame;
    }

    private Http2Headers decode(int stream, byte[] block) throws IOException {
        try {
            return decoder.decodeHeaders(stream, Unpooled.wrappedBuffer(block));
        } catch (Http2Exception e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
