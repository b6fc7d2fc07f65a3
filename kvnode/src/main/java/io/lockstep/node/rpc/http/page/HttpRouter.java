package io.lockstep.node.rpc.http.page;

import com.google.gson.JsonObject;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.NodeStatus;
import io.lockstep.node.rpc.RpcCall;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Routes each HTTP request to the endpoint for its path. */
public final class HttpRouter implements HttpEndpoint {
    private final GatewayRoutes gateway;
    private final Map<String, HttpEndpoint> endpoints;
    private final HttpEndpoint logLevel;

    public HttpRouter(NodeServices services, GatewayRoutes gateway, Executor pool) {
        this.gateway = gateway;
        HealthEndpoints health = new HealthEndpoints(services);
        logLevel = new LogLevelEndpoint(services);
        SiteRoleEndpoints role = new SiteRoleEndpoints(services);
        endpoints = new HashMap<>();
        endpoints.put("/health", health::health);
        endpoints.put("/livez", health::live);
        endpoints.put("/livez/serializable_read", (in, call) -> health.single("serializable_read", in, call));
        endpoints.put("/readyz", health::ready);
        for (String check : HealthEndpoints.READY) {
            endpoints.put("/readyz/" + check, (in, call) -> health.single(check, in, call));
        }
        endpoints.put("/site/leader", role::leader);
        endpoints.put("/site/standby", role::standby);
        endpoints.put(
                "/version",
                (in, call) -> CompletableFuture.completedFuture(
                        HttpEndpointResponse.json(HttpResponseStatus.OK, version(services.status()))));
        endpoints.put("/metrics", new MetricsEndpoint(services.metrics(), pool));
    }

    /** Returns the body of {@code /version}. etcd has the field "storage" from 3.6 on, and older clients may reject it. */
    private static String version(NodeStatus status) {
        JsonObject version = new JsonObject();
        version.addProperty("etcdserver", status.etcdVersion().text());
        version.addProperty("etcdcluster", status.clusterVersion().text());
        if (status.etcdVersion().minor() >= 6) {
            version.addProperty("storage", status.etcdVersion().series().text());
        }
        return version.toString();
    }

    /** Returns all paths but those of the gateway. */
    List<String> paths() {
        return Stream.concat(endpoints.keySet().stream(), Stream.of(LogLevelEndpoint.PATH))
                .toList();
    }

    @Override
    public CompletableFuture<HttpEndpointResponse> answer(BufferedHttpRequest request, RpcCall call) {
        if (request.method().equals(HttpMethod.OPTIONS)) {
            // This is a browser's CORS preflight request. The CORS headers that it needs are added to every answer.
            return CompletableFuture.completedFuture(HttpEndpointResponse.empty(HttpResponseStatus.OK));
        }
        String cleanUri = request.target().cleanUri();
        if (cleanUri != null) {
            return CompletableFuture.completedFuture(HttpEndpointResponse.movedTo(cleanUri));
        }
        if (GatewayRoutes.owns(request.path())) {
            return gateway.answer(request, call);
        }
        if (request.path().equals(LogLevelEndpoint.PATH)) {
            return logLevel.answer(request, call);
        }
        HttpEndpoint endpoint = endpoints.get(request.path());
        if (endpoint == null) {
            return CompletableFuture.completedFuture(HttpEndpointResponse.notFound());
        }
        boolean allowed =
                request.method().equals(HttpMethod.GET) || request.path().equals("/metrics");
        return allowed
                ? endpoint.answer(request, call)
                : CompletableFuture.completedFuture(HttpEndpointResponse.only(HttpMethod.GET));
    }
}
