package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The client's end of one call, through any entrance. It reads nothing until the test asks for a response or for the
 * end, so it is a slow reader until then. Sending never blocks.
 */
abstract class ContractCall implements AutoCloseable {
    /** Filled by the transport's thread and emptied by the test's. It holds the responses, and then the status. */
    private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

    private final CompletableFuture<Status> end = new CompletableFuture<>();

    /** Sends the requests together. If they are the last ones, it also half-closes the call, which a WebSocket can't. */
    abstract void send(List<? extends Message> requests, boolean last);

    /** Gives up the call. Only HTTP/1.1 and WebSocket close their connection for that. */
    abstract void cancel();

    abstract void startReading();

    @Override
    public void close() {
        cancel();
    }

    final ContractCall send(Message request) {
        send(List.of(request), false);
        return this;
    }

    final ContractCall sendLast(Message request) {
        send(List.of(request), true);
        return this;
    }

    final Message awaitResponse() throws InterruptedException {
        startReading();
        Object event = events.poll(1, TimeUnit.MINUTES);
        assertThat(event).as("the next response").isInstanceOf(Message.class);
        return (Message) event;
    }

    final Status awaitEnd() throws Exception {
        startReading();
        return end.get(1, TimeUnit.MINUTES);
    }

    final void onResponse(Message response) {
        events.add(response);
    }

    /** Only the first status counts. */
    final void onEnd(Status status) {
        events.add(status);
        end.complete(status);
    }
}
