package io.lockstep.node.loops;

import io.grpc.ServerCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Some threads that serve connections, in and out: epoll where there is epoll, else the JDK's selectors. */
public final class EventLoops implements AutoCloseable {
    private static final long CLOSE_TIMEOUT_MILLIS = 2_000;

    /** Of the files that the process may open, clients leave a quarter, and other members, whom clients must not shut out, a sixteenth. */
    private static final int FILES_BEYOND_CLIENTS = 4;

    private static final int FILES_BEYOND_PEERS = 16;

    private final boolean epoll = Epoll.isAvailable();
    private final FileLimit files;
    private final EventLoopGroup group;

    public EventLoops(int threads, String name) {
        this(threads, name, FILES_BEYOND_PEERS);
    }

    private EventLoops(int threads, String name, int reservedFilesShare) {
        this.files = FileLimit.ofProcess(name, reservedFilesShare);
        this.group = group(threads, new DefaultThreadFactory(name, true));
    }

    /** The groups that both netty 4.1 and 4.2 have: tests of an application run a node with the application's version. */
    @SuppressWarnings("deprecation")
    private EventLoopGroup group(int threads, ThreadFactory factory) {
        return epoll ? new EpollEventLoopGroup(threads, factory) : new NioEventLoopGroup(threads, factory);
    }

    /** Connections that were closed as soon as they came, since the process has too many files open. */
    public long refusedConnections() {
        return files.refused();
    }

    /** For clients: the log, the state and the peers need the other half, and few threads take much at each time that they wake up. */
    public static EventLoops forClients() {
        return new EventLoops(
                Math.max(1, Runtime.getRuntime().availableProcessors() / 2), "lockstep-client", FILES_BEYOND_CLIENTS);
    }

    public void configure(NettyServerBuilder builder) {
        builder.bossEventLoopGroup(group)
                .workerEventLoopGroup(new AcceptingLoops(group, files))
                .channelType(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .withOption(ChannelOption.SO_REUSEADDR, true)
                .withChildOption(ChannelOption.TCP_NODELAY, true);
    }

    /** A server on these loops, at a TCP address or a {@link UnixDomainSocketAddress}. */
    public NettyServerBuilder server(SocketAddress address, ServerCredentials credentials) {
        if (!(address instanceof UnixDomainSocketAddress unix)) {
            NettyServerBuilder builder = NettyServerBuilder.forAddress(address, credentials);
            configure(builder);
            return builder;
        }
        return NettyServerBuilder.forAddress(
                        epoll ? new DomainSocketAddress(unix.getPath().toString()) : unix, credentials)
                .bossEventLoopGroup(group)
                .workerEventLoopGroup(new AcceptingLoops(group, files))
                .channelType(epoll ? EpollServerDomainSocketChannel.class : NioServerDomainSocketChannel.class)
                // gRPC sets this option of TCP, and netty would warn of it with each connection.
                .withChildOption(ChannelOption.SO_KEEPALIVE, null);
    }

    public void configure(NettyChannelBuilder builder, int connectTimeoutMillis) {
        builder.eventLoopGroup(group)
                .channelType(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
                .withOption(ChannelOption.TCP_NODELAY, true)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMillis);
        if (epoll) {
            // The kernel gives up on a peer that acknowledges nothing, long before TCP's own patience ends.
            builder.withOption(EpollChannelOption.TCP_USER_TIMEOUT, connectTimeoutMillis * 5);
        }
    }

    /** Always the same one. */
    public ScheduledExecutorService first() {
        return group.iterator().next();
    }

    /** One after the other. */
    public ScheduledExecutorService any() {
        return group;
    }

    /** The one that the calling thread is; null: it is none. */
    public @Nullable Executor here() {
        for (EventExecutor loop : group) {
            if (loop.inEventLoop()) {
                return loop;
            }
        }
        return null;
    }

    /** What a stopped process looks like from outside, until the latch is down; a close must not wait for it. */
    public void hold(CountDownLatch until) {
        group.forEach(loop -> hold(loop, until));
    }

    /** The same for any other thread. */
    public static void hold(Executor thread, CountDownLatch until) {
        thread.execute(() -> {
            try {
                until.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Once nothing is served by them any more. */
    @Override
    public void close() {
        group.shutdownGracefully(0, CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(2 * CLOSE_TIMEOUT_MILLIS);
    }
}
