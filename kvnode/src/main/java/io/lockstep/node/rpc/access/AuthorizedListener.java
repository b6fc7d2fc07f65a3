package io.lockstep.node.rpc.access;

import com.google.protobuf.Message;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.limit.LargeRequestLimiter;
import java.util.concurrent.CompletableFuture;

/**
 * Checks each request of a stream before its service sees it. If the rule is USER or ROOT, this member may have to catch
 * up first. The service then gets the request on another thread, possibly after the stream has ended.
 */
final class AuthorizedListener<Q extends Message> implements StreamListener<Q> {
    private final AccessRule rule;
    private final boolean takesOneRequest;
    private final StreamListener<Q> service;
    private final StreamCall<?> call;
    private final Authorization authorization;
    private Runnable whenEnded = () -> {};

    AuthorizedListener(
            StreamRpc<Q, ?> rpc, StreamListener<Q> service, StreamCall<?> call, Authorization authorization) {
        this.rule = rpc.access();
        this.takesOneRequest = rpc.takesOneRequest();
        this.service = service;
        this.call = call;
        this.authorization = authorization;
    }

    void whenEnded(Runnable action) {
        whenEnded = action;
    }

    @Override
    public CompletableFuture<?> onRequest(Q request) {

        call.opened().setRequest(rule, request);
        CompletableFuture<?> served = serve(request);
        if (!takesOneRequest && request.getSerializedSize() > LargeRequestLimiter.SMALL_BYTES) {
            // No limit would count a request that an idle stream keeps.
            call.opened().setRequest(rule, null);
        }
        return served;
    }

    private CompletableFuture<?> serve(Q request) {
        if (!rule.needsOnlyCaller()) {
            return service.onRequest(request);
        }
        return authorization
                .admitCaller(call.beginRequest(), () -> {
                    call.setPermissionCheck(() -> authorization.checkNow(call.opened()));
                    return service.onRequest(request);
                })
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
        whenEnded.run();
        service.onEnd();
    }
}
