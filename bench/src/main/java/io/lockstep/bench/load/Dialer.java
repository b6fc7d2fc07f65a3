package io.lockstep.bench.load;

import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.bench.http2.Connection;
import io.lockstep.bench.http2.Sockets;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.ImmediateExecutor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections on one event loop. Any thread may call it.
 *
 * @param tls null for plain text
 */
record Dialer(
        EventLoop eventLoop,
        List<String> endpoints,
        @Nullable SslContext tls) {
    private static final int MIN_READ_BYTES = 16 << 10;
    private static final int MAX_READ_BYTES = 256 << 10;

    /** @param turn is taken modulo the number of endpoints */
    CompletableFuture<Connection> connect(int turn) {
        return CompletableFuture.completedFuture(endpoints.get(turn % endpoints.size()))
                .thenComposeAsync(this::connectOnLoop, eventLoop);
    }

    /** Opens a connection for this one call. */
    void callOnce(int turn, Operation.Connect operation, LoadClient.Completion completion) {
        connect(turn)
                .whenCompleteAsync(
                        (connection, failure) -> {
                            if (failure != null) {
                                completion.done(null, Status.fromThrowable(failure));
                                return;
                            }
                            connection.send(KVGrpc.getRangeMethod(), operation.request(), discarded -> {}, status -> {
                                eventLoop.execute(connection::close);
                                completion.done(null, status);
                            });
                        },
                        eventLoop);
    }

    private CompletableFuture<Connection> connectOnLoop(String endpoint) {
        Channel channel;
        try {
            channel = Sockets.newChannel();
        } catch (ChannelException e) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription("no socket can be opened: raise ulimit -n")
                    .withCause(e)
                    .asRuntimeException();
        }
        channel.config()
                .setAllocator(PooledByteBufAllocator.DEFAULT)
                .setRecvByteBufAllocator(
                        new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, MIN_READ_BYTES, MAX_READ_BYTES));
        eventLoop.register(channel);
        if (tls != null) {
            channel.pipeline().addLast(Sockets.newTlsHandler(tls, channel, ImmediateExecutor.INSTANCE));
        }
        return new Connection(channel, endpoint, Connection.Tuning.THROUGHPUT).connect();
    }
}
