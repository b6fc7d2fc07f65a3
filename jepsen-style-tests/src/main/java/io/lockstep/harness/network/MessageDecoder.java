package io.lockstep.harness.network;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.harness.network.Http2FrameSplitter.Frame;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.http.json.GatewayJson;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Decodes the requests and responses on one client connection, by gRPC or the JSON gateway. Unlike {@link CallDecoder},
 * it sees bytes after a fault has released them, and so knows what has reached the other side. Not thread safe.
 */
final class MessageDecoder {
    /** The default limit of gRPC's clients. */
    static final int MAX_MESSAGE_BYTES = 4 << 20;

    /** Beyond this many open calls, the oldest is forgotten. Further watches of a stream are not followed. */
    private static final int MAX_CALLS = 1024;

    private static final int PREFACE_BYTES = 24;
    private static final int ONLY_STREAM = 0;
    private static final ByteString PREFACE_START = ByteString.copyFromUtf8("PR");
    private static final ByteString STREAMED = ByteString.copyFromUtf8("{\"result\":");
    private static final ByteString STREAMED_ERROR = ByteString.copyFromUtf8("{\"error\":");

    private final Consumer<CallMessage> listener;
    private final Http2FrameSplitter requestFrames = new Http2FrameSplitter(PREFACE_BYTES);
    private final Http2FrameSplitter responseFrames = new Http2FrameSplitter(0);
    private final Http1Splitter jsonRequests = new Http1Splitter(this::requestHead, this::jsonRequest);
    private final Http1Splitter jsonResponses = new Http1Splitter(this::responseHead, this::jsonResponse);
    private final DefaultHttp2HeadersDecoder hpack = new DefaultHttp2HeadersDecoder(false);
    private final NavigableMap<Integer, Call> calls = new TreeMap<>();
    private ByteString firstBytes = ByteString.EMPTY;
    private ByteString headerBlock = ByteString.EMPTY;
    private boolean statusIsOk;
    private boolean connected = true;

    private final class Call {
        final DecodedMethod method;
        final GrpcMessageSplitter requests = new GrpcMessageSplitter();
        final GrpcMessageSplitter responses = new GrpcMessageSplitter();
        final Deque<WatchCreateRequest> unconfirmedWatches = new ArrayDeque<>();
        final Map<Long, WatchCreateRequest> watches = new HashMap<>();
        Message request;
        long sentNanos;
        boolean cancelled;

        Call(DecodedMethod method) {
            this.method = method;
            this.request = method.request();
        }

        void request(ByteString bytes) {
            request = parse(bytes, method.request());
            sentNanos = System.nanoTime();
            if (request instanceof WatchRequest watch
                    && watch.hasCreateRequest()
                    && unconfirmedWatches.size() < MAX_CALLS) {
                unconfirmedWatches.add(watch.getCreateRequest());
            }
            listener.accept(new CallMessage(sentNanos, request, null, true));
        }

        void answer(ByteString bytes) {
            Message response = parse(bytes, method.response());
            Message asked = response instanceof WatchResponse watch ? creationOf(watch) : request;
            listener.accept(new CallMessage(sentNanos, asked, response, connected && !cancelled));
        }

        /** A member confirms the watches of a stream in the order of their requests. */
        private WatchCreateRequest creationOf(WatchResponse response) {
            if (response.getCreated() && !unconfirmedWatches.isEmpty()) {
                WatchCreateRequest confirmed = unconfirmedWatches.remove();
                if (watches.size() < MAX_CALLS) {
                    watches.put(response.getWatchId(), confirmed);
                }
            }
            WatchCreateRequest creation =
                    response.getCanceled() ? watches.remove(response.getWatchId()) : watches.get(response.getWatchId());
            return creation == null || !response.hasHeader() ? WatchCreateRequest.getDefaultInstance() : creation;
        }
    }

    MessageDecoder(Consumer<CallMessage> listener) {
        this.listener = listener;
    }

    void fromClient(byte[] bytes, int count) {
        int wanted = Math.min(count, PREFACE_START.size() - firstBytes.size());
        firstBytes = firstBytes.concat(ByteString.copyFrom(bytes, 0, wanted));
        if (isHttp2()) {
            requestFrames.add(bytes, count).forEach(this::fromClient);
        } else {
            jsonRequests.add(bytes, count);
        }
    }

    /** @param connected whether the client's connection is still open */
    void fromMember(byte[] bytes, int count, boolean connected) {
        this.connected = connected;
        if (isHttp2()) {
            responseFrames.add(bytes, count).forEach(this::fromMember);
        } else {
            jsonResponses.add(bytes, count);
        }
    }

    private boolean isHttp2() {
        return PREFACE_START.startsWith(firstBytes);
    }

    private void fromClient(Frame frame) {
        Call call = calls.get(frame.stream());
        if (frame.hasHeaders()) {
            addHeaders(frame);
        } else if (call != null && frame.hasData()) {
            call.requests.add(frame).forEach(call::request);
        } else if (call != null && frame.resetsStream()) {
            call.cancelled = true;
        }
    }

    private void addHeaders(Frame frame) {
        if (headerBlock.size() < Http2FrameSplitter.MAX_PAYLOAD_BYTES) {
            headerBlock = headerBlock.concat(ByteString.copyFrom(frame.content()));
        }
        if (frame.endsHeaders()) {
            try {
                CharSequence path = hpack.decodeHeaders(
                                frame.stream(), Unpooled.wrappedBuffer(headerBlock.toByteArray()))
                        .path();
                begin(frame.stream(), String.valueOf(path));
            } catch (Http2Exception undecodable) {
                // The call is not followed.
            }
            headerBlock = ByteString.EMPTY;
        }
    }

    private void fromMember(Frame frame) {
        Call call = calls.get(frame.stream());
        if (call != null && frame.hasData()) {
            call.responses.add(frame).forEach(call::answer);
        } else if (frame.hasTrailers() || frame.resetsStream()) {
            calls.remove(frame.stream());
        }
    }

    private void begin(int stream, String path) {
        calls.remove(stream);
        DecodedMethod.at(path).ifPresent(method -> calls.put(stream, new Call(method)));
        if (calls.size() > MAX_CALLS) {
            calls.pollFirstEntry();
        }
    }

    private void requestHead(String head) {
        String[] words = head.split("[ ?]", 3);
        begin(ONLY_STREAM, words.length > 1 ? words[1] : "");
    }

    private void responseHead(String head) {
        statusIsOk = head.startsWith(" 200", "HTTP/1.1".length());
    }

    private void jsonRequest(ByteString object) {
        Call call = calls.get(ONLY_STREAM);
        if (call != null) {
            call.request(object);
        }
    }

    private void jsonResponse(ByteString object) {
        Call call = calls.get(ONLY_STREAM);
        if (call != null && statusIsOk && !object.startsWith(STREAMED_ERROR)) {
            call.answer(object.startsWith(STREAMED) ? object.substring(STREAMED.size()) : object);
        }
    }

    private Message parse(ByteString bytes, Message prototype) {
        try {
            return isHttp2()
                    ? prototype.getParserForType().parseFrom(bytes)
                    : GatewayJson.parse(bytes, prototype, MAX_MESSAGE_BYTES);
        } catch (InvalidProtocolBufferException | ErrorMapping.Unreadable undecodable) {
            return prototype;
        }
    }
}
