package io.lockstep.node.rpc.http;

import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.response.ResponseMemoryLimits;
import java.time.Duration;

/**
 * The limits of an HTTP/1 connection. gRPC has its own.
 *
 * @param firstBytesTimeout the time for the TLS handshake and the first bytes, which identify the protocol
 * @param requestTimeout a request must be complete, or have made progress, after this long
 * @param idleTimeout a connection without a request is closed after this long
 * @param maxRequestLineBytes a longer request line is answered with 414
 * @param maxHeaderBytes longer headers are answered with 431
 * @param maxBodyBytes a longer body is answered with 413
 * @param maxHeldBytes the size of incomplete requests and unread responses on all connections; above it, the slowest are
 *     closed
 */
public record HttpLimits(
        Duration firstBytesTimeout,
        Duration requestTimeout,
        Duration idleTimeout,
        int maxRequestLineBytes,
        int maxHeaderBytes,
        int maxBodyBytes,
        long maxHeldBytes) {
    private static final int JSON_OVERHEAD_BYTES = 64 * 1024;

    /** Returns limits that allow a body with the largest message. Base64 makes it a third larger. */
    public static HttpLimits of(RpcLimits limits) {
        return new HttpLimits(
                Duration.ofSeconds(30),
                Duration.ofSeconds(30),
                Duration.ofSeconds(120),
                8 * 1024,
                32 * 1024,
                limits.maxMessageBytes() / 3 * 4 + JSON_OVERHEAD_BYTES,
                ResponseMemoryLimits.ofThisProcess().httpBytes());
    }
}
