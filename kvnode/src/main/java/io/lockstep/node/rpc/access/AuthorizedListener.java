package io.lockstep.node.rpc.access;

import com.google.protobuf.Message;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import java.util.concurrent.CompletableFuture;

/**
 * Checks each request of a stream before its service sees it. If the rule is USER or ROOT, this member may have to catch
 * up first. The service then gets the request on another thread, possibly after the stream has ended.
 */
final class AuthorizedListener<Q extends Message> implements StreamListener<Q> {
    private final AccessRule rule;
    private final StreamListener<Q> service;
    private final StreamCall<?> call;
    private final Authorization authorization;

    AuthorizedListener(AccessRule rule, StreamListener<Q> service, StreamCall<?> call, Authorization authorization) {
        this.rule = rule;
        this.service = service;
        this.call = call;
        this.authorization = authorization;
    }

    @Override
    public CompletableFuture<?> onRequest(Q request) {
        call.count(request);
        call.opened().setRequest(rule, request);
        if (!rule.needsOnlyCaller()) {
            return service.onRequest(request);
        }
        return authorization
                .admitCaller(call.beginRequest(), () -> service.onRequest(request))
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        call.fail(failure);
                    }
                });
    }

    @Override
    public void onHalfClose() {
        service.onHalfClose();
    }

    @Override
    public void onReady() {
        service.onReady();
    }

    @Override
    public void onEnd() {
        service.onEnd();
    }
}
