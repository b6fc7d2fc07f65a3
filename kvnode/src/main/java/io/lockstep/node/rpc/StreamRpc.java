package io.lockstep.node.rpc;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;

/**
 * The row of a method with a stream of answers. Its client sends one request or a stream of them.
 *
 * @param maxOpenRequests how many requests of one stream may be in progress; further ones wait in the connection
 */
public record StreamRpc<Q extends Message, R extends Message>(
        MethodDescriptor<Q, R> method, AccessRule access, JsonPaths json, int maxOpenRequests, Handler<Q, R> handler)
        implements Rpc {
    /** A request that is done with when {@link StreamListener#onRequest} returns. */
    public static final CompletableFuture<Void> TAKEN = CompletableFuture.completedFuture(null);

    /** Begins streams. Runs on an event loop and does not block; what it throws ends the stream. */
    @FunctionalInterface
    public interface Handler<Q, R extends Message> {
        /** May answer, and end the stream, at once. */
        StreamListener<Q> open(StreamCall<R> call);
    }

    public StreamRpc {
        if (maxOpenRequests < 1) {
            throw new IllegalArgumentException("open requests is " + maxOpenRequests + ": it must be at least 1");
        }
    }

    /** Whether a second request is one too many. */
    public boolean takesOneRequest() {
        return method.getType().clientSendsOneMessage();
    }
}
