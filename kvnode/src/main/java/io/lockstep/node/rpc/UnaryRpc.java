package io.lockstep.node.rpc;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;

/**
 * The definition of a method with one request and one response.
 *
 * @param mayAnswerInPieces whether the handler may answer null, and leave its response in {@link RpcCall#offHeap} instead
 */
public record UnaryRpc<Q extends Message, R>(
        MethodDescriptor<Q, R> method,
        AccessRule access,
        JsonPaths json,
        Handler<Q, R> handler,
        boolean mayAnswerInPieces)
        implements RpcDefinition {
    public UnaryRpc(MethodDescriptor<Q, R> method, AccessRule access, JsonPaths json, Handler<Q, R> handler) {
        this(method, access, json, handler, false);
    }

    /** Serves a request. Runs on an event loop and must not block. */
    @FunctionalInterface
    public interface Handler<Q, R> {
        /** Returns the response. It may throw an error instead of returning a failed future. */
        CompletableFuture<R> handle(Q request, RpcCall call);
    }

    /** Runs the handler, and turns any exception into a failed future. */
    public CompletableFuture<R> handle(Q request, RpcCall call) {
        try {
            return handler.handle(request, call);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
