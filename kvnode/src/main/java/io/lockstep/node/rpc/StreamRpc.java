package io.lockstep.node.rpc;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;

/**
 * The definition of a method with a stream of responses. Its client sends one request or a stream of them.
 *
 * @param maxOpenRequests how many requests of one stream may be in progress; further ones wait in the connection
 */
public record StreamRpc<Q extends Message, R extends Message>(
        MethodDescriptor<Q, R> method, AccessRule access, JsonPaths json, int maxOpenRequests, Handler<Q, R> handler)
        implements RpcDefinition {
    /** The result of {@link StreamListener#onRequest} for a request that is done at once. */
    public static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** Opens a stream. Runs on an event loop and must not block. An exception ends the stream. */
    @FunctionalInterface
    public interface Handler<Q, R extends Message> {
        /** Returns the listener for the new stream. May also send responses or end the stream at once. */
        StreamListener<Q> open(StreamCall<R> call);
    }

    public StreamRpc {
        if (maxOpenRequests < 1) {
            throw new IllegalArgumentException("open requests is " + maxOpenRequests + ": it must be at least 1");
        }
    }

    /** Whether the client may send only one request. */
    public boolean takesOneRequest() {
        return method.getType().clientSendsOneMessage();
    }
}
