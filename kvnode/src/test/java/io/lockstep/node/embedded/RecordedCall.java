package io.lockstep.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A gRPC call of any kind that asks for a response only when the test does. */
final class RecordedCall<Q, R> {
    private final ClientCall<Q, R> call;
    private final BlockingQueue<R> responses = new LinkedBlockingQueue<>();
    private final CompletableFuture<Status> end = new CompletableFuture<>();

    RecordedCall(Channel channel, MethodDescriptor<Q, R> method, Q request) {
        call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        responses.add(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                new Metadata());
        call.sendMessage(request);
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
    }

    void send(Q request) {
        call.sendMessage(request);
    }

    R next() throws InterruptedException {
        call.request(1);
        R response = responses.poll(1, TimeUnit.MINUTES);
        assertThat(response).as("a response; the call's end is %s", end).isNotNull();
        return response;
    }

    /** Lets the server send whatever it has. */
    void acceptAll() {
        call.request(Integer.MAX_VALUE / 2);
    }

    /** Waits for the end of the call, which must not have sent further responses. Returns its code and text. */
    String awaitEnd() throws Exception {
        Status status = end.get(1, TimeUnit.MINUTES);
        assertThat(responses).isEmpty();
        return status.getCode() + " " + status.getDescription();
    }
}
