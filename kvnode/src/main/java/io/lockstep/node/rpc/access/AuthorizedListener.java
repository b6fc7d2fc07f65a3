package io.lockstep.node.rpc.access;

import com.google.protobuf.Message;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import java.util.concurrent.CompletableFuture;

/** Checks each request of a stream before its service sees it. */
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
        authorization.admitInStream(rule, request, call.opened());
        return service.onRequest(request);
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
