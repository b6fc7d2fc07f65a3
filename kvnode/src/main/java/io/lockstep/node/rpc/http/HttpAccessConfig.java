package io.lockstep.node.rpc.http;

import io.lockstep.node.rpc.caller.ConsistencyHeaders;
import io.lockstep.proto.metadata.ResponseMetadata;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings for access over HTTP: the protection from scripts on other web sites, and the JSON gateway. A list that
 * contains "*" allows all.
 *
 * @param origins the origins whose pages may send requests (CORS); if empty, no page may
 * @param hosts the host names that are accepted without TLS, as a defence against DNS rebinding; if empty, all are
 * @param gateway whether the API is served as JSON
 * @param strictJson whether JSON responses omit the fields that Lockstep adds to etcd's messages
 */
public record HttpAccessConfig(List<String> origins, List<String> hosts, boolean gateway, boolean strictJson) {
    public static final HttpAccessConfig DEFAULT = new HttpAccessConfig(List.of(), List.of(), true, false);

    private static final String ALLOWED_HEADERS =
            "accept, content-type, authorization, " + String.join(", ", ConsistencyHeaders.HEADERS);
    private static final String EXPOSED_HEADERS = String.join(", ", ResponseMetadata.ALL);

    /** A browser sends an origin without the final slash and the default port that people copy from its address bar. */
    public HttpAccessConfig {
        origins = origins.stream()
                .map(origin ->
                        origin.replaceFirst("/$", "").replaceFirst("(?i)^(http://.*):80$|^(https://.*):443$", "$1$2"))
                .toList();
    }

    /** Adds the headers that let a web page of an allowed origin read a response. */
    void addCorsHeaders(@Nullable String origin, HttpHeaders response) {
        if (!origins.isEmpty() && !allowsAllOrigins()) {
            response.add(HttpHeaderNames.VARY, "origin");
        }
        if (allowsAllOrigins() || (origin != null && allowsOrigin(origin))) {
            response.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, ALLOWED_HEADERS)
                    .set(HttpHeaderNames.ACCESS_CONTROL_EXPOSE_HEADERS, EXPOSED_HEADERS)
                    .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "POST, GET, OPTIONS, PUT, DELETE")
                    .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, allowsAllOrigins() ? "*" : origin);
        }
    }

    private boolean allowsAllOrigins() {
        return origins.contains("*");
    }

    public boolean allowsOrigin(String origin) {
        return allowsAllOrigins() || origins.stream().anyMatch(origin::equalsIgnoreCase);
    }

    boolean allowsAllHosts() {
        return hosts.isEmpty() || hosts.contains("*");
    }

    /** @param authority the Host header, with or without a port */
    boolean allowsHost(String authority) {
        int colon = authority.lastIndexOf(':');
        String host = colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
        return hosts.stream().anyMatch(allowed -> host.equalsIgnoreCase(allowed) || host.equals("[" + allowed + "]"));
    }
}
