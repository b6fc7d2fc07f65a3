package io.lockstep.harness.network;

import com.google.protobuf.ByteString;
import io.lockstep.harness.network.Http2FrameSplitter.Frame;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Follows the calls on one client connection, by gRPC or the JSON gateway, to find the responses to writes. It only
 * listens, so what it can't decode still reaches the other side. Not thread safe.
 */
final class CallDecoder {
    private static final int PREFACE_BYTES = 24;
    private static final ByteString PREFACE_START = ByteString.copyFromUtf8("PRI");
    private static final ByteString POST = ByteString.copyFromUtf8("POST ");
    private static final Pattern READ = Pattern.compile("(?i)/(range|rangestream|watch)$");

    /** Beyond this many unanswered calls, the oldest is forgotten. */
    private static final int MAX_CALLS = 256;

    /** HTTP/1.1 has one call at a time, which is kept under this stream id. */
    private static final int ONLY_STREAM = 0;

    private final Http2FrameSplitter requests = new Http2FrameSplitter(PREFACE_BYTES);
    private final Http2FrameSplitter responses = new Http2FrameSplitter(0);
    private final DefaultHttp2HeadersDecoder hpack = new DefaultHttp2HeadersDecoder(false);
    private final NavigableMap<Integer, Call> calls = new TreeMap<>();
    private final Runnable onRead;
    private ByteString firstBytes = ByteString.EMPTY;
    private ByteString headerBlock = ByteString.EMPTY;

    private record Call(String path, ByteString request) {}

    /** @param onRead runs when the client begins a read or a watch */
    CallDecoder(Runnable onRead) {
        this.onRead = onRead;
    }

    void fromClient(byte[] bytes, int count) {
        if (firstBytes.size() < PREFACE_START.size()) {
            firstBytes = firstBytes.concat(
                    ByteString.copyFrom(bytes, 0, Math.min(count, PREFACE_START.size() - firstBytes.size())));
        }
        if (isHttp2()) {
            requests.add(bytes, count).forEach(this::fromClient);
            return;
        }
        ByteString text = ByteString.copyFrom(bytes, 0, count);
        if (text.startsWith(POST)) {
            begin(ONLY_STREAM, text.toStringUtf8().split(" ", 3)[1]);
        }
        addToRequest(ONLY_STREAM, text);
    }

    private boolean isHttp2() {
        return PREFACE_START.startsWith(firstBytes);
    }

    private void fromClient(Frame frame) {
        if (frame.hasData()) {
            addToRequest(frame.stream(), ByteString.copyFrom(frame.content()));
        } else if (frame.hasHeaders()) {
            headerBlock = joined(headerBlock, ByteString.copyFrom(frame.content()));
            if (frame.endsHeaders()) {
                begin(frame.stream(), path(frame.stream()));
                headerBlock = ByteString.EMPTY;
            }
        }
    }

    private String path(int stream) {
        try {
            return String.valueOf(hpack.decodeHeaders(stream, Unpooled.wrappedBuffer(headerBlock.toByteArray()))
                    .path());
        } catch (Http2Exception undecodable) {
            return "";
        }
    }

    private void begin(int stream, String path) {
        calls.put(stream, new Call(path, ByteString.EMPTY));
        if (calls.size() > MAX_CALLS) {
            calls.pollFirstEntry();
        }
        if (READ.matcher(path).find()) {
            onRead.run();
        }
    }

    private void addToRequest(int stream, ByteString more) {
        calls.computeIfPresent(stream, (same, call) -> new Call(call.path(), joined(call.request(), more)));
    }

    private static ByteString joined(ByteString start, ByteString more) {
        return start.size() < Http2FrameSplitter.MAX_PAYLOAD_BYTES ? start.concat(more) : start;
    }

    boolean awaitsMemberList() {
        return calls.values().stream()
                .anyMatch(call ->
                        call.path().endsWith("/MemberList") || call.path().endsWith("/member/list"));
    }

    /** Returns the writes that these bytes acknowledge. */
    List<ExecutedWrite> fromMember(byte[] bytes, int count) {
        List<ExecutedWrite> writes = new ArrayList<>();
        if (isHttp2()) {
            for (Frame frame : responses.add(bytes, count)) {
                Call call = frame.hasData() ? calls.remove(frame.stream()) : null;
                if (call != null) {
                    ExecutedWrite.ofGrpc(call.path(), call.request(), ByteString.copyFrom(frame.content()))
                            .ifPresent(writes::add);
                }
            }
            return writes;
        }
        String response = ByteString.copyFrom(bytes, 0, count).toStringUtf8();
        Call call = response.contains("{\"header\"") ? calls.remove(ONLY_STREAM) : null;
        if (call != null) {
            ExecutedWrite.ofJson(call.path(), call.request().toStringUtf8(), response)
                    .ifPresent(writes::add);
        }
        return writes;
    }
}
