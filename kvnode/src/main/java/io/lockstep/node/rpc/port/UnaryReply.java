package io.lockstep.node.rpc.port;

import io.grpc.Status;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Sends the answer of a unary call to its client. Any thread may use it, but only one at a time. */
sealed interface UnaryReply<R> permits GrpcReply, FastPathReply {
    /** The client's connection; null if the client is in this process. */
    @Nullable
    GrpcConnection connection();

    /** The number of the call's stream on the connection. */
    int stream();

    /** Sends the headers and the response. They may be held back until {@link #close}. */
    void send(R response, int sizeBytes);

    /** Sends only the headers, for a response that follows in pieces. Event loop only. */
    void sendHeaders();

    /** Ends the call. Does nothing if the client has already ended it. */
    void close(Status status, Map<String, String> trailers);
}
