package io.lockstep.node.rpc.port;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.StreamCall;

/** Sends answers through gRPC. Only one thread sends or closes at a time, so the flag needs no synchronisation. */
final class GrpcOutlet<R> implements StreamCall.Outlet<R> {
    private final ServerCall<?, R> call;
    private final RpcCall opened;
    private boolean begun;

    GrpcOutlet(ServerCall<?, R> call, RpcCall opened) {
        this.call = call;
        this.opened = opened;
    }

    @Override
    public boolean isReady() {
        return call.isReady();
    }

    @Override
    public void send(R answer) {
        sendHeaders();
        call.sendMessage(answer);
    }

    /** Sends the headers, unless they have been sent. */
    void sendHeaders() {
        if (!begun) {
            begun = true;
            call.sendHeaders(new Metadata());
        }
    }

    @Override
    public void close(Status status) {
        if (status.isOk()) {
            sendHeaders();
        }
        try {
            call.close(status, GrpcReply.metadata(opened.responseMetadata()));
        } catch (IllegalStateException closed) {
            // gRPC has closed the call itself because it could not send an answer, and has notified the client.
        }
    }
}
