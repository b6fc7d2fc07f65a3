package io.lockstep.node.rpc.http.page;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;

/** A whole HTTP response. The content length and the CORS headers are added when it is sent. */
public record HttpEndpointResponse(HttpResponseStatus status, Map<String, String> headers, ByteString body) {
    private static final String CONTENT_TYPE = "content-type";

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
