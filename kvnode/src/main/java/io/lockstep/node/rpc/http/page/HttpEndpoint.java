package io.lockstep.node.rpc.http.page;

import io.lockstep.node.rpc.RpcCall;
import java.util.concurrent.CompletableFuture;

/** Answers the HTTP requests for a path. Must not block. */
@FunctionalInterface
interface HttpEndpoint {
    CompletableFuture<HttpEndpointResponse> answer(BufferedHttpRequest request, RpcCall call);
}
