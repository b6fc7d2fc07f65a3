package io.lockstep.node.rpc.http.page;

import com.google.protobuf.ByteString;
import io.lockstep.node.rpc.http.json.ChunkedJsonSender;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP response. The content length and the CORS headers are added when it is sent.
 *
 * @param pieces sends a body that is too large for memory; null if {@code body} holds it
 */
public record HttpEndpointResponse(
        HttpResponseStatus status,
        Map<String, String> headers,
        ByteString body,
        @Nullable ChunkedJsonSender pieces) {
    private static final String CONTENT_TYPE = "content-type";

    HttpEndpointResponse(HttpResponseStatus status, Map<String, String> headers, ByteString body) {
        this(status, headers, body, null);
    }

    static HttpEndpointResponse json(HttpResponseStatus status, String body) {
        return new HttpEndpointResponse(
                status, Map.of(CONTENT_TYPE, "application/json"), ByteString.copyFromUtf8(body));
    }

    public static HttpEndpointResponse text(HttpResponseStatus status, String body) {
        return new HttpEndpointResponse(
                status,
                Map.of(CONTENT_TYPE, "text/plain; charset=utf-8", "x-content-type-options", "nosniff"),
                ByteString.copyFromUtf8(body));
    }

    static HttpEndpointResponse empty(HttpResponseStatus status) {
        return new HttpEndpointResponse(status, Map.of(), ByteString.EMPTY);
    }

    static HttpEndpointResponse movedTo(String uri) {
        return new HttpEndpointResponse(
                HttpResponseStatus.MOVED_PERMANENTLY, Map.of("location", uri), ByteString.EMPTY);
    }

    public static HttpEndpointResponse notFound() {
        return text(HttpResponseStatus.NOT_FOUND, "404 page not found\n");
    }

    /** Returns a 405 response for a path that allows only this method. */
    static HttpEndpointResponse only(HttpMethod allowed) {
        return new HttpEndpointResponse(
                HttpResponseStatus.METHOD_NOT_ALLOWED,
                Map.of(
                        CONTENT_TYPE,
                        "text/plain; charset=utf-8",
                        "x-content-type-options",
                        "nosniff",
                        "allow",
                        allowed.name()),
                ByteString.copyFromUtf8("Method Not Allowed\n"));
    }
}
