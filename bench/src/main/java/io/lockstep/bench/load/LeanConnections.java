package io.lockstep.bench.load;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The client of a comparison: one thread, and one connection to each endpoint. It shares the machine with the servers,
 * so its cost is added to that of both systems, and pulls their ratio towards 1. It therefore does less than
 * {@link GrpcConnections}: it discards responses as they arrive, sends no deadlines, and never reconnects.
 */
public final class LeanConnections extends LoadClient {
    private static final int MIN_READ_BYTES = 16 << 10;
    private static final int MAX_READ_BYTES = 256 << 10;
    private static final long CLOSE_TIMEOUT_SECONDS = 10;

    private final EventLoopGroup eventLoop;
    private final List<LeanConnection> connections = new ArrayList<>();

    /**
     * Connects, and waits for the handshakes.
     *
     * @throws LoadFailedException if an endpoint can't be reached
     */
    public LeanConnections(List<String> endpoints) {
        boolean epoll = Epoll.isAvailable();
        eventLoop = new MultiThreadIoEventLoopGroup(
                1,
                new DefaultThreadFactory("bench-io", true),
                epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        Bootstrap sockets = new Bootstrap()
                .group(eventLoop)
                .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, MIN_READ_BYTES, MAX_READ_BYTES));
        try {
            endpoints.forEach(endpoint -> connections.add(new LeanConnection(sockets.clone(), endpoint)));
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    @Override
    int connections() {
        return connections.size();
    }

    @Override
    void start(int connection, Operation operation, Completion completion) {
        connections.get(connection).start(operation, completion);
    }

    @Override
    public void close() {
        eventLoop
                .shutdownGracefully(0, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
