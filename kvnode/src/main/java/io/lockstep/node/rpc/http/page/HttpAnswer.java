package io.lockstep.node.rpc.http.page;

import com.google.protobuf.ByteString;
import io.lockstep.node.rpc.http.json.LongJsonSender;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP response. The content length and the CORS headers are added when it is sent.
 *
 * @param pieces sends a body that is too large for memory; null if {@code body} holds it
 */
public record HttpAnswer(
        HttpResponseStatus status,
        Map<String, String> headers,
        ByteString body,
        @Nullable LongJsonSender pieces) {
    private static final String CONTENT_TYPE = "content-type";

    HttpAnswer(HttpResponseStatus status, Map<String, String> headers, ByteString body) {
        this(status, headers, body, null);
    }

    static HttpAnswer json(HttpResponseStatus status, String body) {
        return new HttpAnswer(status, Map.of(CONTENT_TYPE, "application/json"), ByteString.copyFromUtf8(body));
    }

    public static HttpAnswer text(HttpResponseStatus status, String body) {
        return new HttpAnswer(
                status,
                Map.of(CONTENT_TYPE, "text/plain; charset=utf-8", "x-content-type-options", "nosniff"),
                ByteString.copyFromUtf8(body));
    }

    static HttpAnswer empty(HttpResponseStatus status) {
        return new HttpAnswer(status, Map.of(), ByteString.EMPTY);
    }

    static HttpAnswer movedTo(String uri) {
        return new HttpAnswer(HttpResponseStatus.MOVED_PERMANENTLY, Map.of("location", uri), ByteString.EMPTY);
    }

    public static HttpAnswer notFound() {
        return text(HttpResponseStatus.NOT_FOUND, "404 page not found\n");
    }

    /** Returns a 405 response for a path that allows only this method. */
    static HttpAnswer only(HttpMethod allowed) {
        return new HttpAnswer(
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
