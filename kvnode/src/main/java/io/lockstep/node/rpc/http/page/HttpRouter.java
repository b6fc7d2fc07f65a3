package io.lockstep.node.rpc.http.page;

import com.google.gson.JsonObject;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.serve.members.NodeStatus;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** Routes the request for a page to the endpoint for its path. */
public final class HttpRouter {

    private final Map<String, HttpEndpoint> endpoints;
    private final HttpEndpoint logLevel;

    public HttpRouter(NodeServices services, Executor pool) {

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

    public CompletableFuture<HttpEndpointResponse> answer(BufferedHttpRequest request, RpcCall call) {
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
