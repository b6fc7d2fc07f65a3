package io.lockstep.bench.load;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.TxnResponse;
import io.lockstep.bench.http2.Connection;
import io.lockstep.bench.http2.MessageDeframer;
import io.lockstep.bench.http2.Sockets;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The client of a comparison: one thread, and one connection to each endpoint. It shares the machine with the servers,
 * so its cost is added to that of both systems, and pulls their ratio towards 1. It therefore does less than
 * {@link GrpcConnections}: it discards responses as they arrive, sends no deadlines, and never reconnects.
 */
public final class LeanConnections extends LoadClient {
    private static final long CLOSE_TIMEOUT_SECONDS = 10;

    private final EventLoop eventLoop = Sockets.newEventLoop("bench-io").next();
    private final List<Connection> connections = new ArrayList<>();
    private final Dialer dialer;
    private int nextConnection;

    /**
     * Connects, and waits for the handshakes.
     *
     * @param tls null for plain text
     * @throws LoadFailedException if an endpoint can't be reached
     */
    public LeanConnections(List<String> endpoints, @Nullable SslContext tls) {
        dialer = new Dialer(eventLoop, endpoints, tls);
        for (String endpoint : endpoints) {
            try {
                connections.add(dialer.connect(connections.size()).join());
            } catch (CompletionException e) {
                close();
                throw new LoadFailedException("the member at " + endpoint + " accepts no connection");
            }
        }
    }

    /** Returns the event loop of the connections. */
    public Executor executor() {
        return eventLoop;
    }

    /** Returns the connections in turn, for calls that are no {@link Operation}. Only the event loop may use them. */
    public Connection next() {
        nextConnection = (nextConnection + 1) % connections.size();
        return connections.get(nextConnection);
    }

    @Override
    int connections() {
        return connections.size();
    }

    /** Any thread may start a call. Only a compare-and-set completes with its response. */
    @Override
    void start(int connection, Operation operation, Completion completion) {
        if (!eventLoop.inEventLoop()) {
            eventLoop.execute(() -> start(connection, operation, completion));
        } else if (operation instanceof Operation.Connect connect) {
            dialer.callOnce(connection, connect, completion);
        } else if (operation instanceof Operation.Cas cas) {
            compareAndSet(connections.get(connection), cas, completion);
        } else {
            connections
                    .get(connection)
                    .send(
                            methodOf(operation),
                            operation.request(),
                            discarded -> {},
                            status -> completion.done(null, status));
        }
    }

    private static MethodDescriptor<?, ?> methodOf(Operation operation) {
        if (operation instanceof Operation.Put) {
            return KVGrpc.getPutMethod();
        }
        return operation instanceof Operation.Range ? KVGrpc.getRangeMethod() : KVGrpc.getTxnMethod();
    }

    private static void compareAndSet(Connection connection, Operation.Cas cas, Completion completion) {
        List<TxnResponse> responses = new ArrayList<>(1);
        connection.send(
                KVGrpc.getTxnMethod(),
                cas.request(),
                new MessageDeframer(bytes -> responses.add(parse(bytes))),
                status -> completion.done(status.isOk() && !responses.isEmpty() ? responses.get(0) : null, status));
    }

    /** The method's own parser reads from a stream, for which it allocates 4 KiB each time. */
    private static TxnResponse parse(byte[] response) {
        try {
            return TxnResponse.parseFrom(response);
        } catch (InvalidProtocolBufferException e) {
            throw Status.INTERNAL.withCause(e).asRuntimeException();
        }
    }

    @Override
    public void close() {
        eventLoop
                .shutdownGracefully(0, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
