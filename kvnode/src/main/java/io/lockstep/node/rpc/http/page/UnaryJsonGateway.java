package io.lockstep.node.rpc.http.page;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcMetrics;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.http.json.ChunkedJsonPrinter;
import io.lockstep.node.rpc.http.json.ChunkedJsonSender;
import io.lockstep.node.rpc.http.json.ExtensionFieldFilter;
import io.lockstep.node.rpc.http.json.GatewayJson;
import io.lockstep.node.rpc.http.json.GrpcTimeout;
import io.lockstep.node.rpc.intake.AdmissionComponents;
import io.lockstep.node.rpc.intake.OpenCallLimiter;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Serves one unary method as JSON. The client sends a {@code POST} with the request as an object, bytes in base64 and
 * 64-bit numbers as strings. The call passes the same checks and the same service as a gRPC call. Parsing and printing
 * run on the read pool, so that a large body delays no event loop.
 */
final class UnaryJsonGateway<Q extends Message, R> {
    private final UnaryRpc<Q, R> rpc;
    private final Message requestPrototype;
    private final Message responsePrototype;
    private final AdmissionComponents components;
    private final RpcMetrics.ForMethod metrics;
    private final OpenCallLimiter openCalls;
    private final Executor pool;
    private final boolean strictJson;

    /** @param generated the method's generated descriptor, which knows the types of its messages */
    UnaryJsonGateway(
            UnaryRpc<Q, R> rpc,
            MethodDescriptor<?, ?> generated,
            AdmissionComponents components,
            Executor pool,
            boolean strictJson) {
        this.rpc = rpc;
        this.requestPrototype = GatewayJson.prototype(generated.getRequestMarshaller());
        this.responsePrototype = GatewayJson.prototype(generated.getResponseMarshaller());
        this.components = components;
        this.metrics = components.metrics().of(rpc.method());
        this.openCalls = components.openCalls();
        this.pool = pool;
        this.strictJson = strictJson;
    }

    CompletableFuture<HttpEndpointResponse> answer(BufferedHttpRequest http, RpcCall call) {
        metrics.begun();
        Metadata metadata;
        try {
            metadata = GatewayJson.metadata(http.headers());
        } catch (RuntimeException unreadable) {
            return CompletableFuture.completedFuture(failure(unreadable, false));
        }
        Runnable onEnd = openCalls.begin(call, metadata);
        if (onEnd == null) {
            return CompletableFuture.completedFuture(failure(new KvException.Failed(KvError.TOO_MANY_REQUESTS), false));
        }
        return served(http, metadata, call).whenComplete((response, failure) -> {
            metrics.took(call);
            onEnd.run();
        });
    }

    private CompletableFuture<HttpEndpointResponse> served(BufferedHttpRequest http, Metadata metadata, RpcCall call) {
        boolean hasOwnTimeout = GrpcTimeout.nanos(http.headers()) != GrpcTimeout.NONE;
        return parsed(http.body())
                .thenCompose(request -> {
                    metrics.received(request);
                    if (rpc.mayAnswerInPieces()) {
                        call.enableChunkedResponse();
                    }
                    components.admission().check(request, metadata, call);
                    boolean strict = strictJson
                            && !ExtensionFieldFilter.areUsedBy(http.headers())
                            && !ExtensionFieldFilter.areUsedBy(request);
                    return rpc.handle(request, call)
                            .thenApplyAsync(response -> success(response, call, strict), this::inPoolOrHere);
                })
                .exceptionally(failure -> failure(failure, hasOwnTimeout && call.isExpired()));
    }

    private CompletableFuture<Q> parsed(ByteString body) {
        try {
            return CompletableFuture.supplyAsync(() -> parse(body), pool);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(new KvException.Failed(KvError.TOO_MANY_REQUESTS));
        }
    }

    /**
     * Runs the task on the pool, or on this thread if the pool is full. The call may have been a write that succeeded,
     * which must not be reported as an error (invariant I16).
     */
    private void inPoolOrHere(Runnable task) {
        try {
            pool.execute(task);
        } catch (RejectedExecutionException full) {
            task.run();
        }
    }

    private Q parse(ByteString body) {
        return GatewayJson.parse(body, requestPrototype, components.limits().maxMessageBytes());
    }

    private HttpEndpointResponse success(R response, RpcCall call, boolean strict) {
        Map<String, String> headers = new HashMap<>(call.responseMetadata());
        headers.put("content-type", "application/json");
        headers.put("grpc-metadata-content-type", "application/grpc");
        SpilledResponse spilledResponse = call.spilledResponse();
        metrics.sent(spilledResponse != null ? spilledResponse.sizeBytes() : rpc.sizeBytes(response));
        if (spilledResponse != null) {
            metrics.ended(Status.OK);
            ChunkedJsonPrinter json = new ChunkedJsonPrinter(spilledResponse, responsePrototype, strict);
            return new HttpEndpointResponse(
                    HttpResponseStatus.OK, headers, ByteString.EMPTY, new ChunkedJsonSender(json, pool));
        }
        String json;
        try {
            Message answer = response instanceof Message message ? message : reparse(response);
            json = GatewayJson.print(strict ? ExtensionFieldFilter.without(answer) : answer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        metrics.ended(Status.OK);
        return new HttpEndpointResponse(HttpResponseStatus.OK, headers, ByteString.copyFromUtf8(json));
    }

    /** Builds the message of an answer that exists only in serialised form. */
    private Message reparse(R response) throws IOException {
        try (InputStream bytes = rpc.method().streamResponse(response)) {
            return responsePrototype.getParserForType().parseFrom(bytes);
        }
    }

    private HttpEndpointResponse failure(Throwable failure, boolean isTimeOver) {
        Status status =
                GrpcTimeout.status(GatewayJson.status(failure, rpc.method().getFullMethodName()), isTimeOver);
        metrics.ended(status);
        return GatewayErrors.answer(status);
    }
}
