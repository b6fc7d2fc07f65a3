package io.lockstep.node.rpc.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.call.Pieces;
import io.lockstep.node.rpc.call.ResponseRun;
import io.lockstep.node.rpc.http.json.ChunkedJsonPrinter;
import io.lockstep.node.rpc.http.json.GrpcTimeout;
import io.lockstep.node.rpc.http.page.GatewayErrors;
import io.lockstep.node.rpc.http.page.HttpEndpointResponse;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A unary call as JSON. The body of a {@code POST} is the request, with bytes in base64 and 64-bit numbers as strings. Parsing
 * and printing run on the read pool, so that a large body delays no event loop.
 */
final class JsonUnaryExchange extends JsonExchange {
    private ByteString body;

    JsonUnaryExchange(HttpLink link, HttpEntrance.Route route, HttpHeaders headers, ByteString body) {
        super(link, route, headers);
        this.body = body;
    }

    /** Returns what must run once the link is done with the call. */
    Runnable start() {
        call.start();
        return call::onClosed;
    }

    @Override
    public void request(int count) {
        ByteString json = body;
        body = ByteString.EMPTY;
        try {
            CompletableFuture.supplyAsync(() -> parse(json), link.entrance.pool)
                    .whenCompleteAsync(this::onParsed, call::later);
        } catch (RejectedExecutionException full) {
            call.fail(KvException.tooManyRequests());
        }
    }

    private void onParsed(Message request, @Nullable Throwable failure) {
        if (failure == null) {
            call.onRequest(request);
            call.onHalfClose();
        } else {
            call.fail(failure);
        }
    }

    @Override
    public void respond(Object response, Map<String, String> trailers) {
        CompletableFuture.supplyAsync(
                        () -> ByteString.copyFromUtf8(print(asMessage(response))), link.entrance::inPoolOrHere)
                .whenCompleteAsync(
                        (json, failure) -> {
                            if (failure == null) {
                                call.onSending(json.size());
                                link.respond(new HttpEndpointResponse(
                                        HttpResponseStatus.OK, responseHeaders(trailers), json));
                            } else {
                                end(
                                        ErrorMapping.toStatus(
                                                failure, route.method().rpc().name()),
                                        trailers);
                            }
                        },
                        call::later);
    }

    /** Builds the message of a response that exists only in serialised form. */
    private Message asMessage(Object response) {
        if (response instanceof Message message) {
            return message;
        }
        try (InputStream bytes = route.method().descriptor().streamResponse(response)) {
            return route.response().getParserForType().parseFrom(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Pieces pieces(SpilledResponse file, Map<String, String> trailers) {
        begin(HttpResponseStatus.OK, responseHeaders(trailers));
        ChunkedJsonPrinter printer = new ChunkedJsonPrinter(file, route.response(), isStrict());
        // The call has reserved the memory of these parts.
        return new JsonPieces(
                link, false, printer::hasNext, () -> List.of(new JsonPieces.Text(JsonPieces.utf8(printer.next()), 0)));
    }

    @Override
    public Pieces pieces(List<ResponseRun> batch) {
        throw new IllegalStateException("a unary call has one response");
    }

    /** The node gives up shortly before the client's own timeout, which an HTTP client has no other way to notice. */
    @Override
    public Status translate(Status error) {
        boolean isTimeOver = GrpcTimeout.nanos(headers) != GrpcTimeout.NONE && call.isExpired();
        return isTimeOver && error.getCode() == Status.Code.UNAVAILABLE ? ErrorMapping.deadlineExceeded() : error;
    }

    @Override
    public void end(Status status, Map<String, String> trailers) {
        if (link.hasResponse()) {
            link.sendLast(Unpooled.EMPTY_BUFFER);
        } else {
            link.respond(GatewayErrors.answer(status));
        }
    }
}
