package io.lockstep.bench.http2;

import io.grpc.MethodDescriptor;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** The request headers of one connection. It keeps the latest ones of each method. */
final class HeaderCache {
    static final Duration NO_DEADLINE = Duration.ZERO;

    private record Cached(Duration deadline, String token, Http2Headers headers) {}

    private final String scheme;
    private final String endpoint;
    private final Map<MethodDescriptor<?, ?>, Cached> byMethod = new HashMap<>();

    HeaderCache(String scheme, String endpoint) {
        this.scheme = scheme;
        this.endpoint = endpoint;
    }

    Http2Headers get(MethodDescriptor<?, ?> method, Duration deadline, String token) {
        Cached cached = byMethod.get(method);
        if (cached == null
                || !cached.deadline().equals(deadline)
                || !cached.token().equals(token)) {
            cached = new Cached(deadline, token, build(method, deadline, token));
            byMethod.put(method, cached);
        }
        return cached.headers();
    }

    /** An {@code AsciiString} remembers its hash code, which HPACK needs for each call. */
    private Http2Headers build(MethodDescriptor<?, ?> method, Duration deadline, String token) {
        Http2Headers headers = new DefaultHttp2Headers(false)
                .method(AsciiString.of("POST"))
                .scheme(AsciiString.of(scheme))
                .authority(AsciiString.of(endpoint))
                .path(AsciiString.of("/" + method.getFullMethodName()))
                .set(AsciiString.of("content-type"), AsciiString.of("application/grpc"))
                .set(AsciiString.of("te"), AsciiString.of("trailers"));
        if (!token.isEmpty()) {
            headers.set(AsciiString.of("token"), AsciiString.of(token));
        }
        if (!deadline.equals(NO_DEADLINE)) {
            headers.set(AsciiString.of("grpc-timeout"), AsciiString.of(deadline.toMillis() + "m"));
        }
        return headers;
    }
}
