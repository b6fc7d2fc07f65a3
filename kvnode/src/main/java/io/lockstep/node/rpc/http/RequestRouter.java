package io.lockstep.node.rpc.http;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.auth.Credentials;
import io.lockstep.node.rpc.caller.Caller;
import io.lockstep.node.rpc.http.json.GrpcTimeout;
import io.lockstep.node.rpc.http.page.BufferedHttpRequest;
import io.lockstep.node.rpc.http.page.GatewayErrors;
import io.lockstep.node.rpc.http.page.HttpEndpointResponse;
import io.lockstep.node.rpc.http.page.RequestTarget;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what becomes of each HTTP request of one connection: a refusal, a call, or a page.
 *
 * @param probesOnly whether the connection was opened while the member was catching up. It then serves no call but that for
 *     the status, and each response closes it, so that the client can choose its member and its protocol again
 */
public record RequestRouter(HttpEntrance entrance, ExposedHttpPaths paths, boolean checksHosts, boolean probesOnly) {
    private static final Logger LOG = LoggerFactory.getLogger(RequestRouter.class);
    private static final Pattern ORIGIN_WITHOUT_DNS =
            Pattern.compile("https?://((localhost|[0-9.]+|\\[[0-9a-fA-F:.]+])(:[0-9]+)?)");

    void route(HttpRequest request, HttpLink link) {
        RequestTarget target = admit(request, link);
        if (target == null) {
            return;
        }
        HttpEntrance.Route route =
                isServed(target.path()) && !isCatchingUpFor(target.path()) && target.cleanUri() == null
                        ? entrance.routes.get(target.path())
                        : null;
        boolean isStream = route != null && route.method().rpc() instanceof StreamRpc;
        boolean isPost = request.method().equals(HttpMethod.POST);
        if (route != null && isStream && isPost) {
            sendContinue(request, link);
            new JsonStreamExchange(link, route, request.headers()).start();
        } else if (route != null && isStream && link instanceof Http1Link http && WebSocketLink.isAsked(request)) {
            WholeBodyReader.read(request, link, body -> {
                WebSocketLink.upgrade(http, request, route);
                return () -> {};
            });
        } else if (route != null && isPost) {
            WholeBodyReader.read(
                    request, link, body -> new JsonUnaryExchange(link, route, request.headers(), body).start());
        } else {
            WholeBodyReader.read(
                    request,
                    link,
                    body -> servePage(
                            new BufferedHttpRequest(request.method(), target, request.headers(), body), link));
        }
    }

    /**
     * Returns null if the request is refused. A browser sends a simple POST or opens a WebSocket without asking first, so it is
     * not enough to omit the CORS headers.
     */
    private @Nullable RequestTarget admit(HttpRequest request, HttpLink link) {
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        RequestTarget target = RequestTarget.of(request);
        if (request.decoderResult().isFailure()) {
            link.refuse(statusOf(request.decoderResult().cause()), "");
        } else if (checksHosts
                && !entrance.access().allowsHost(request.headers().get(HttpHeaderNames.HOST, ""))) {
            link.refuse(
                    HttpResponseStatus.MISDIRECTED_REQUEST,
                    ": use a host name that is in --host-whitelist, or use TLS");
        } else if (origin != null && !entrance.access().allowsOrigin(origin) && !isOwnAddress(origin, request)) {
            link.refuse(
                    HttpResponseStatus.FORBIDDEN, ": the origin \"" + origin + "\" is not allowed: add it to --cors");
        } else if (request.protocolVersion().majorVersion() != 1) {
            // A malformed HTTP/2 preface parses as such a request.
            link.refuse(HttpResponseStatus.HTTP_VERSION_NOT_SUPPORTED, "");
        } else if (!request.headers()
                .get(HttpHeaderNames.EXPECT, "100-continue")
                .equalsIgnoreCase("100-continue")) {
            link.refuse(HttpResponseStatus.EXPECTATION_FAILED, "");
        } else if (target == null) {
            link.refuse(HttpResponseStatus.BAD_REQUEST, "");
        }
        return link.hasResponse() ? null : target;
    }

    /**
     * Some WebSocket libraries send their target as the origin. So does a page after DNS rebinding, but that needs a name
     * which DNS resolves. No page has a node's IP address as its origin, because a node serves none.
     */
    private static boolean isOwnAddress(String origin, HttpRequest request) {
        Matcher address = ORIGIN_WITHOUT_DNS.matcher(origin);
        return address.matches() && address.group(1).equals(request.headers().get(HttpHeaderNames.HOST));
    }

    private static HttpResponseStatus statusOf(Throwable malformed) {
        return switch (malformed) {
            case TooLongHttpLineException _ -> HttpResponseStatus.REQUEST_URI_TOO_LONG;
            case TooLongHttpHeaderException _ -> HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
            default -> HttpResponseStatus.BAD_REQUEST;
        };
    }

    static void sendContinue(HttpRequest request, HttpLink link) {
        if (HttpUtil.is100ContinueExpected(request)) {
            link.writeHead(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
    }

    private static boolean isGateway(String path) {
        return HttpEntrance.PREFIXES.stream().anyMatch(path::startsWith);
    }

    private boolean isServed(String path) {
        return paths.has(path) && (entrance.access().gateway() || !isGateway(path));
    }

    /** An address that serves only gRPC also says why it refuses that. */
    private boolean isCatchingUpFor(String path) {
        return probesOnly
                && (paths == ExposedHttpPaths.NONE || (isGateway(path) && !path.endsWith("/maintenance/status")));
    }

    /** Returns the action that cancels the page's work. */
    private Runnable servePage(BufferedHttpRequest request, HttpLink link) {
        RpcCall call = new RpcCall(
                Caller.at(link.channel.remoteAddress(), Credentials.NONE),
                RpcCall.Support.NONE,
                GrpcTimeout.nanos(request.headers()),
                entrance.rpcLimits.requests().timeout().toNanos());
        CompletableFuture.completedFuture(request)
                .thenCompose(whole -> page(whole, call))
                .exceptionally(failure -> {
                    LOG.error("{} {} failed unexpectedly", request.method(), request.path(), failure);
                    return HttpEndpointResponse.text(
                            HttpResponseStatus.INTERNAL_SERVER_ERROR, "Internal Server Error\n");
                })
                .thenAccept(response -> link.later(() -> link.respond(response)));
        return call::cancel;
    }

    private CompletableFuture<HttpEndpointResponse> page(BufferedHttpRequest request, RpcCall call) {
        String path = request.path();
        String cleanUri = request.target().cleanUri();
        HttpEndpointResponse response;
        if (isCatchingUpFor(path)) {
            response = GatewayErrors.answer(ErrorMapping.of(KvError.CATCHING_UP));
        } else if (!isServed(path)) {
            response = HttpEndpointResponse.notFound();
        } else if (request.method().equals(HttpMethod.OPTIONS)) {
            // This is a browser's CORS preflight request. The CORS headers that it needs are added to every response.
            response = new HttpEndpointResponse(HttpResponseStatus.OK, Map.of(), ByteString.EMPTY);
        } else if (cleanUri != null) {
            response = new HttpEndpointResponse(
                    HttpResponseStatus.MOVED_PERMANENTLY, Map.of("location", cleanUri), ByteString.EMPTY);
        } else if (isGateway(path)) {
            response = entrance.routes.containsKey(path)
                    ? HttpEndpointResponse.text(HttpResponseStatus.METHOD_NOT_ALLOWED, "Method Not Allowed\n")
                    : HttpEndpointResponse.text(HttpResponseStatus.NOT_FOUND, "Not Found\n");
        } else {
            return entrance.pages.answer(request, call);
        }
        return CompletableFuture.completedFuture(response);
    }
}
