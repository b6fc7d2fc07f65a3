package io.lockstep.node.rpc.port;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Any frames follow the preface of HTTP/2, where {@link UnaryFastPath} sees them first; {@link FuzzedPort} says what must hold. */
@Tag("full")
public final class DirectCallsFuzzTest {
    private static final String OPENING = SniffingTest.PREFACE + "\0\0\0\4\0\0\0\0\0";
    private static final String SETTINGS_ACKNOWLEDGED = "\0\0\0\4\1\0\0\0\0";
    private static final String VALUE = "the value";

    private static final PutRequest PUT = PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setValue(ByteString.copyFromUtf8(VALUE))
            .build();

    private static FuzzedPort port;

    /** Each ends in a get. */
    public static List<byte[]> samples() {
        RangeRequest get = RangeRequest.newBuilder().setKey(PUT.getKey()).build();
        byte[] txn = RawHttp2.framed(TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(get))
                .build());
        List<ByteBuf> samples = List.of(Unpooled.buffer(), Unpooled.buffer(), Unpooled.buffer());
        call(samples.get(0), 1, KVGrpc.getPutMethod(), PUT);
        headers(
                samples.get(1),
                1,
                RawHttp2.headersOf(KVGrpc.getTxnMethod())
                        .add("grpc-timeout", "60S")
                        .add("token", "t")
                        .add("x-bin", "AA"));
        frame(samples.get(1), Http2FrameTypes.DATA, 0, 1, Arrays.copyOf(txn, 7));
        frame(samples.get(1), Http2FrameTypes.DATA, Http2Flags.END_STREAM, 1, Arrays.copyOfRange(txn, 7, txn.length));
        headers(samples.get(2), 1, RawHttp2.headersOf(KVGrpc.getPutMethod()));
        frame(samples.get(2), Http2FrameTypes.WINDOW_UPDATE, 0, 1, new byte[] {0, 0, 0, 9});
        frame(samples.get(2), Http2FrameTypes.RST_STREAM, 0, 1, new byte[] {0, 0, 0, 8});
        frame(samples.get(2), Http2FrameTypes.PING, 0, 0, new byte[Long.BYTES]);
        samples.forEach(sample -> call(sample, 3, KVGrpc.getRangeMethod(), get));
        return samples.stream().map(ByteBufUtil::getBytes).toList();
    }

    private static void call(ByteBuf out, int stream, MethodDescriptor<?, ?> method, Message request) {
        headers(out, stream, RawHttp2.headersOf(method).add("grpc-timeout", "60S"));
        frame(out, Http2FrameTypes.DATA, Http2Flags.END_STREAM, stream, RawHttp2.framed(request));
    }

    /** Not compressed, so that the fuzzer changes the text itself. */
    private static void headers(ByteBuf out, int stream, Http2Headers headers) {
        StringBuilder block = new StringBuilder();
        headers.forEach(field -> block.append('\0')
                .append((char) field.getKey().length())
                .append(field.getKey())
                .append((char) field.getValue().length())
                .append(field.getValue()));
        frame(
                out,
                Http2FrameTypes.HEADERS,
                Http2Flags.END_HEADERS,
                stream,
                block.toString().getBytes(StandardCharsets.US_ASCII));
    }

    private static void frame(ByteBuf out, int type, int flags, int stream, byte[] payload) {
        out.writeMedium(payload.length)
                .writeByte(type)
                .writeByte(flags)
                .writeInt(stream)
                .writeBytes(payload);
    }

    public static void fuzzerInitialize() throws IOException {
        port = new FuzzedPort();
    }

    public static void fuzzerTestOneInput(byte[] input) throws IOException {
        port.feed(OPENING, SETTINGS_ACKNOWLEDGED, input);
    }

    @Test
    void samples_areAnswered() throws IOException {
        try (TestPort own = new TestPort()) {
            KVGrpc.newBlockingStub(own.channel()).put(PUT);
            for (byte[] sample : samples()) {
                try (Socket socket = FuzzedPort.send(own, OPENING, SETTINGS_ACKNOWLEDGED, sample)) {
                    FuzzedPort.await(socket, VALUE);
                }
            }
        }
    }
}
