package io.lockstep.node.rpc.http.page;

import io.netty.handler.codec.http.HttpRequest;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The path and query of a request, parsed as by Go's HTTP server in etcd: a malformed query parameter is dropped, and a
 * malformed path rejects the request.
 *
 * @param path the decoded path
 * @param cleanUri the URI to redirect to, without double slashes and dot segments; null if the path has none
 */
public record RequestTarget(
        String path,
        Map<String, List<String>> query,
        @Nullable String cleanUri) {
    /** Parses the request's URI; returns null if it is malformed. */
    public static @Nullable RequestTarget of(HttpRequest request) {
        String uri = request.uri();
        int scheme = uri.indexOf("://");
        if (scheme > 0 && uri.charAt(0) != '/') {
            // An absolute URI, as it is sent to a proxy. Its host is ignored.
            int slash = uri.indexOf('/', scheme + "://".length());
            uri = slash < 0 ? "/" : uri.substring(slash);
        }
        int question = uri.indexOf('?');
        String raw = question < 0 ? uri : uri.substring(0, question);
        String query = question < 0 ? "" : uri.substring(question + 1);
        String path = decoded(raw.replace("+", "%2B"));
        if (path == null || !(path.startsWith("/") || path.equals("*"))) {
            return null;
        }
        String clean = clean(raw);
        return new RequestTarget(
                path, parameters(query), clean.equals(raw) ? null : clean + uri.substring(raw.length()));
    }

    private static Map<String, List<String>> parameters(String query) {
        Map<String, List<String>> parameters = new HashMap<>();
        for (String pair : query.split("&", -1)) {
            int equals = pair.indexOf('=');
            String name = decoded(equals < 0 ? pair : pair.substring(0, equals));
            String value = equals < 0 ? "" : decoded(pair.substring(equals + 1));
            if (!pair.isEmpty() && pair.indexOf(';') < 0 && name != null && value != null) {
                parameters.computeIfAbsent(name, key -> new ArrayList<>()).add(value);
            }
        }
        return parameters;
    }

    private static @Nullable String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    private static String clean(String path) {
        if (!path.contains("//") && !path.contains("/.")) {
            return path;
        }
        Deque<String> parts = new ArrayDeque<>();
        for (String part : path.split("/", -1)) {
            if (part.equals("..")) {
                parts.pollLast();
            } else if (!part.isEmpty() && !part.equals(".")) {
                parts.addLast(part);
            }
        }
        boolean toFolder = path.endsWith("/") && !parts.isEmpty();
        return "/" + String.join("/", parts) + (toFolder ? "/" : "");
    }
}
