package io.lockstep.node.rpc.port;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;

/** A call through the channel within the process. */
final class ContractChannelCall<Q, R extends Message> extends ContractCall {
    private final MethodDescriptor<Q, R> method;
    private final ClientCall<Q, R> call;

    ContractChannelCall(Channel channel, MethodDescriptor<Q, R> method, CallOptions options) {
        this.method = method;
        // The channel's own threads would outlive each test by a second.
        call = channel.newCall(method, options.withExecutor(Runnable::run));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        onResponse(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        onEnd(status);
                    }
                },
                new Metadata());
    }

    @Override
    void send(List<? extends Message> requests, boolean last) {
        requests.forEach(request ->
                call.sendMessage(method.parseRequest(request.toByteString().newInput())));
        if (last) {
            call.halfClose();
        }
    }

    @Override
    void cancel() {
        call.cancel("the test gives up", null);
    }

    @Override
    void startReading() {
        call.request(1_000_000);
    }
}
