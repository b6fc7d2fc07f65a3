package io.lockstep.node.rpc.http.page;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.intake.AdmissionComponents;
import io.netty.handler.codec.http.HttpMethod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Maps the paths of the JSON gateway to their methods. Each method's {@link RpcDefinition} names its paths. */
public final class GatewayRoutes implements HttpEndpoint {
    /** etcd serves every path under both prefixes. */
    private static final List<String> PREFIXES = List.of("/v3/", "/v3beta/");

    private final Map<String, HttpEndpoint> byPath = new HashMap<>();
    private final Map<String, StreamingJsonGateway<?, ?>> streamsByPath = new HashMap<>();

    public GatewayRoutes(RpcMethodTable table, AdmissionComponents components, Executor pool, boolean strictJson) {
        for (ServiceDescriptor service : table.services()) {
            for (MethodDescriptor<?, ?> generated : service.getMethods()) {
                StreamRpc<?, ?> stream = table.findStream(generated.getFullMethodName());
                UnaryRpc<?, ?> unary = table.find(generated.getFullMethodName());
                if (stream != null) {
                    route(stream, new StreamingJsonGateway<>(stream, generated, components, strictJson), streamsByPath);
                } else if (unary != null) {
                    route(
                            unary,
                            new UnaryJsonGateway<>(unary, generated, components, pool, strictJson)::answer,
                            byPath);
                }
            }
        }
    }

    private static <T> void route(RpcDefinition rpc, T gateway, Map<String, T> routes) {
        for (String path : rpc.json().paths()) {
            PREFIXES.forEach(prefix -> routes.put(prefix + path, gateway));
        }
    }

    /** Returns the streaming methods by path. A POST to one of these paths bypasses {@link #answer}. */
    public Map<String, StreamingJsonGateway<?, ?>> streams() {
        return streamsByPath;
    }

    public static boolean owns(String path) {
        return path.startsWith("/v3/") || path.startsWith("/v3beta/");
    }

    @Override
    public CompletableFuture<HttpEndpointResponse> answer(BufferedHttpRequest request, RpcCall call) {
        @Nullable HttpEndpoint endpoint = byPath.get(request.path());
        if (endpoint == null && streamsByPath.containsKey(request.path())) {
            return CompletableFuture.completedFuture(GatewayErrors.onlyPost());
        }
        if (endpoint == null) {
            return CompletableFuture.completedFuture(GatewayErrors.notFound());
        }
        return request.method().equals(HttpMethod.POST)
                ? endpoint.answer(request, call)
                : CompletableFuture.completedFuture(GatewayErrors.onlyPost());
    }
}
