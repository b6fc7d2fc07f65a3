package io.lockstep.node.rpc.http.page;

import io.lockstep.node.rpc.RpcCall;
import java.util.concurrent.CompletableFuture;

/** What answers a path. Does not block. */
@FunctionalInterface
public interface Pages {
    CompletableFuture<HttpAnswer> answer(HttpRequestIn request, RpcCall call);
}
