package io.lockstep.node.rpc.http;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.call.Pieces;
import io.lockstep.node.rpc.call.ResponseRun;
import io.lockstep.node.rpc.http.json.GatewayJson;
import io.lockstep.node.rpc.http.json.GrpcTimeout;
import io.lockstep.node.rpc.http.json.JsonObjectSplitter;
import io.lockstep.node.rpc.http.page.GatewayErrors;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.concurrent.Future;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A stream as JSON. The body holds consecutive request objects, and each response is one line. */
final class JsonStreamExchange extends JsonExchange implements HttpLink.Reader {
    /** The queue counts a run as one response, so only this many more lines than it has counted are printed at a time. */
    private static final int EXTRA_LINES = 16;

    private final JsonObjectSplitter objects;

    /** The bytes of the body that have not been parsed yet. The client is paused meanwhile. It wraps an array, so it need not be released. */
    private ByteBuf unread = Unpooled.buffer(0);

    private @Nullable Future<?> deadline;
    private int wantedRequests;
    private boolean hasRequest;
    private boolean isBodyComplete;
    private boolean isHalfClosed;
    private boolean isPassingOn;
    private boolean isClosed;

    JsonStreamExchange(HttpLink link, HttpEntrance.Route route, HttpHeaders headers) {
        super(link, route, headers);
        objects = new JsonObjectSplitter(link.entrance.limits.maxBodyBytes());
    }

    void start() {
        link.setReader(this);
        long nanos = GrpcTimeout.nanos(headers);
        if (nanos != GrpcTimeout.NONE) {
            deadline = loop().schedule(() -> call.fail(ErrorMapping.deadlineExceeded()), nanos, TimeUnit.NANOSECONDS);
        }
        call.start();
    }

    @Override
    public void request(int count) {
        wantedRequests += count;
        if (!isPassingOn && (unread.isReadable() || isBodyComplete)) {
            passOn();
        }
    }

    @Override
    public void onBody(ByteBuf part, boolean isLast) {
        isBodyComplete = isLast;
        unread.writeBytes(part);
        part.release();
        passOn();
    }

    private void passOn() {
        isPassingOn = true;
        try {
            while (wantsRequests() && wantedRequests > 0) {
                ByteString json = objects.next(unread);
                if (json == null) {
                    break;
                }
                link.holdRequest(0, false);
                take(json);
            }
            if (!wantsRequests()) {
                unread.skipBytes(unread.readableBytes());
            }
            if (isBodyComplete && !unread.isReadable() && !isHalfClosed && call.isOpen()) {
                halfClose();
            }
        } catch (RuntimeException e) {
            call.fail(e);
            unread.skipBytes(unread.readableBytes());
        }
        isPassingOn = false;
        unread = unread.isReadable() ? unread.discardSomeReadBytes() : Unpooled.buffer(0);
        boolean awaitsClient =
                wantsRequests() && !isBodyComplete && !unread.isReadable() && (!hasRequest || objects.heldBytes() > 0);
        link.holdRequest((long) unread.readableBytes() + objects.heldBytes(), awaitsClient);
        link.setReading(!unread.isReadable());
    }

    /** As in etcd's gateway, a method that takes one request ignores the rest of the body. */
    private boolean wantsRequests() {
        return call.isOpen() && !(hasRequest && route.method().takesOneRequest());
    }

    private void take(ByteString json) {
        hasRequest = true;
        wantedRequests--;
        call.onRequest(parse(json));
    }

    private void halfClose() {
        if (objects.heldBytes() > 0) {
            throw new ErrorMapping.Unreadable("the body ends within an object");
        }
        isHalfClosed = true;
        if (!hasRequest && route.method().takesOneRequest()) {
            take(ByteString.EMPTY);
        }
        call.onHalfClose();
    }

    @Override
    public void onBodyFailed(boolean isLate) {
        call.fail(
                isLate
                        ? new KvException.Failed(KvError.TIMEOUT)
                        : new ErrorMapping.Unreadable("the body can't be read"));
    }

    @Override
    public void respond(Object response, Map<String, String> trailers) {
        throw new IllegalStateException("a stream sends its responses in pieces");
    }

    @Override
    public Pieces pieces(SpilledResponse file, Map<String, String> trailers) {
        throw new IllegalStateException("a stream sends no file");
    }

    @Override
    public Pieces pieces(List<ResponseRun> batch) {
        begin(HttpResponseStatus.OK, responseHeaders(Map.of()));
        Iterator<ResponseRun.Response> responses = ResponseRun.responsesOf(batch);
        int maxLines = batch.size() + EXTRA_LINES;
        return new JsonPieces(
                link,
                true,
                responses::hasNext,
                () -> ImmutableList.copyOf(Iterators.transform(Iterators.limit(responses, maxLines), this::line)));
    }

    /** Shared events are printed once for all streams. They become the last field of the head, which always has a header. */
    private JsonPieces.Text line(ResponseRun.Response response) {
        String head = "{\"result\":" + print(response.head());
        if (response.events() == null) {
            ByteBuf whole = JsonPieces.utf8(head + "}");
            return new JsonPieces.Text(whole, whole.readableBytes());
        }
        ByteBuf start = JsonPieces.utf8(head.substring(0, head.length() - 1) + ",\"events\":[");
        ByteBuf events = Unpooled.wrappedBuffer(response.events().json(GatewayJson::printEvents));
        return new JsonPieces.Text(
                Unpooled.wrappedBuffer(start, events, JsonPieces.utf8("]}}")), start.readableBytes());
    }

    /** Writes in a later task. By then a body that came with the headers has been read, so the connection can stay open. */
    @Override
    public void end(Status status, Map<String, String> trailers) {
        call.later(() -> {
            if (isClosed) {
                return;
            }
            begin(GatewayErrors.httpStatus(status.getCode()), status.isOk() ? Map.of() : responseHeaders(Map.of()));
            if (!status.isOk()) {
                ByteBuf error = JsonPieces.utf8(GatewayErrors.line(status));
                int bytes = error.readableBytes();
                link.writeLine(link.channel.alloc().buffer().writeBytes(error), 0, bytes);
            }
            link.sendLast(Unpooled.EMPTY_BUFFER);
        });
    }

    @Override
    public void onClosed() {
        isClosed = true;
        if (deadline != null) {
            deadline.cancel(false);
        }
        call.onClosed();
    }
}
