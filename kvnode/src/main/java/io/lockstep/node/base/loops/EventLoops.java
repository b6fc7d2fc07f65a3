package io.lockstep.node.base.loops;

import io.grpc.ServerCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.lockstep.node.base.admission.MemoryPlan;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A group of threads that serve incoming and outgoing connections, with epoll if available and NIO otherwise. */
public final class EventLoops implements AutoCloseable {
    private static final long CLOSE_TIMEOUT_MILLIS = 2_000;

    /**
     * Client connections must leave a quarter of the process's file descriptors free. Peer connections need only leave
     * a sixteenth, so that clients can't lock out other members.
     */
    private static final int FILES_BEYOND_CLIENTS = 4;

    private static final int FILES_BEYOND_PEERS = 16;

    private final boolean epoll = Epoll.isAvailable();
    private final FileDescriptorLimit files;
    private final ConnectionMemoryLimit memory;
    private final EventLoopGroup group;

    public EventLoops(int threads, String name) {
        this(threads, name, FILES_BEYOND_PEERS);
    }

    private EventLoops(int threads, String name, int reservedFilesShare) {
        this.files = FileDescriptorLimit.ofProcess(name, reservedFilesShare);
        this.memory = new ConnectionMemoryLimit(name, MemoryPlan.ofThisProcess().budgetedHeapBytes());
        this.group = group(threads, new DefaultThreadFactory(name, true));
    }

    /**
     * Uses the classes that both netty 4.1 and 4.2 have, because an embedded node runs with its application's netty.
     */
    @SuppressWarnings("deprecation")
    private EventLoopGroup group(int threads, ThreadFactory factory) {
        // For a conditional expression, the compiler would name their common superclass, which only 4.2 has.
        if (epoll) {
            return new EpollEventLoopGroup(threads, factory);
        }
        return new NioEventLoopGroup(threads, factory);
    }

    /** Returns how many accepted connections are open. */
    public long openConnections() {
        return memory.open();
    }

    /** Returns how many connections were closed on arrival for lack of file descriptors or heap. */
    public long refusedConnections() {
        return files.refused() + memory.refused();
    }

    /**
     * Creates the loops for clients, with one thread for every two cores. The log, the state and the peers need the
     * other cores, and fewer threads do more work on each wake-up.
     */
    public static EventLoops forClients() {
        return new EventLoops(
                Math.max(1, MemoryPlan.ofThisProcess().processors() / 2), "lockstep-client", FILES_BEYOND_CLIENTS);
    }

    /** Sets up a server for peers, whose few connections keep the kernel's buffers. */
    public void configure(NettyServerBuilder builder) {
        configure(builder, accepted -> {});
    }

    private void configure(NettyServerBuilder builder, Consumer<Channel> onAdmitted) {
        builder.bossEventLoopGroup(group)
                .workerEventLoopGroup(new ConnectionLimitingLoopGroup(group, files, memory, onAdmitted))
                .channelType(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .withOption(ChannelOption.SO_REUSEADDR, true)
                .withChildOption(ChannelOption.TCP_NODELAY, true);
    }

    /** Returns a builder for a server for clients, at a TCP address or a {@link UnixDomainSocketAddress}. */
    public NettyServerBuilder server(SocketAddress address, ServerCredentials credentials, SocketBufferBudget sockets) {
        if (!(address instanceof UnixDomainSocketAddress unix)) {
            NettyServerBuilder builder = NettyServerBuilder.forAddress(address, credentials);
            configure(builder, sockets::limit);
            return builder;
        }
        return NettyServerBuilder.forAddress(
                        epoll ? new DomainSocketAddress(unix.getPath().toString()) : unix, credentials)
                .bossEventLoopGroup(group)
                .workerEventLoopGroup(new ConnectionLimitingLoopGroup(group, files, memory, accepted -> {}))
                .channelType(epoll ? EpollServerDomainSocketChannel.class : NioServerDomainSocketChannel.class)
                // Unset this TCP option. gRPC sets it, and netty would warn about it for every Unix socket connection.
                .withChildOption(ChannelOption.SO_KEEPALIVE, null);
    }

    public void configure(NettyChannelBuilder builder, int connectTimeoutMillis) {
        builder.eventLoopGroup(group)
                .channelType(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
                .withOption(ChannelOption.TCP_NODELAY, true)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMillis);
        if (epoll) {
            // Drop a connection whose peer acknowledges nothing, long before TCP's default timeout.
            builder.withOption(EpollChannelOption.TCP_USER_TIMEOUT, connectTimeoutMillis * 5);
        }
    }

    /** Returns an unconnected TCP socket of the kind that these loops serve. */
    public Channel newSocket() {
        return epoll ? new EpollSocketChannel() : new NioSocketChannel();
    }

    /** Returns a builder for a plain TCP connection on these loops. */
    public Bootstrap bootstrap() {
        return new Bootstrap().group(group).channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class);
    }

    /** Returns the first event loop, which is the same on every call. */
    public ScheduledExecutorService first() {
        return group.iterator().next();
    }

    /** Returns each event loop in turn. */
    public Executor next() {
        return group.next();
    }

    /** Returns an executor that uses the event loops in turn. */
    public ScheduledExecutorService any() {
        return group;
    }

    /** Completes once every loop has run its waiting tasks, and has then looked at its sockets. */
    public CompletableFuture<Void> nextPoll() {
        List<CompletableFuture<Void>> polls = new ArrayList<>();
        for (EventExecutor loop : group) {
            CompletableFuture<Void> poll = new CompletableFuture<>();
            polls.add(poll);
            loop.execute(() -> {
                loop.schedule(() -> poll.complete(null), 1, TimeUnit.MILLISECONDS);
            });
        }
        return CompletableFuture.allOf(polls.toArray(CompletableFuture<?>[]::new));
    }

    /** Returns the event loop of the calling thread, or null if the thread is not one of these loops. */
    public @Nullable EventExecutor current() {
        for (EventExecutor loop : group) {
            if (loop.inEventLoop()) {
                return loop;
            }
        }
        return null;
    }

    /**
     * Blocks all loops until the latch opens, to simulate a frozen process. Open the latch before closing the loops.
     */
    public void hold(CountDownLatch until) {
        group.forEach(loop -> hold(loop, until));
    }

    /** Blocks an executor's thread until the latch opens. */
    public static void hold(Executor thread, CountDownLatch until) {
        thread.execute(() -> {
            try {
                until.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Stops the threads. Close the servers and channels that use them first. */
    @Override
    public void close() {
        group.shutdownGracefully(0, CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(2 * CLOSE_TIMEOUT_MILLIS);
    }
}
