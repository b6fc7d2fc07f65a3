package io.lockstep.client.internal.call;

import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.client.Endpoint;
import io.lockstep.proto.host.GrpcChannelBuilders;
import io.lockstep.proto.host.GrpcProviders;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnixDomainSocketAddress;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The network threads of one client. They use epoll if Netty's native transport is on the class path, and NIO
 * otherwise. The application chooses Netty's version, and Spring Boot 3 has 4.1, so this uses the deprecated event loop
 * groups that exist in both 4.1 and 4.2.
 */
@SuppressWarnings("deprecation")
public record EventLoop(EventLoopGroup group, Class<? extends SocketChannel> channelType) {
    private static final long TERMINATION_SECONDS = 5;

    public static EventLoop start(int threads, boolean nativeTransport) {
        if (nativeTransport && epollIsThere()) {
            return NativeLoop.start(threads);
        }
        return new EventLoop(new NioEventLoopGroup(threads, daemons()), NioSocketChannel.class);
    }

    /** Looks up the epoll class by name, since Netty's native transport may be missing from the class path. */
    private static boolean epollIsThere() {
        try {
            Class.forName("io.netty.channel.epoll.Epoll", false, EventLoop.class.getClassLoader());
            return NativeLoop.isAvailable();
        } catch (ClassNotFoundException | LinkageError absent) {
            return false;
        }
    }

    private static ThreadFactory daemons() {
        return new DefaultThreadFactory("lockstep-client-io", true) {
            @Override
            protected Thread newThread(Runnable task, String name) {
                return new LoopThread(task, name);
            }
        };
    }

    /** Whether this thread is the event loop of any client. */
    public static boolean isCurrentThread() {
        return Thread.currentThread() instanceof LoopThread;
    }

    private static final class LoopThread extends FastThreadLocalThread {
        LoopThread(Runnable task, String name) {
            super(task, name);
        }
    }

    NettyChannelBuilder channelTo(Endpoint endpoint) {
        if (!endpoint.isUnixSocket()) {
            return GrpcChannelBuilders.to(endpoint.host(), endpoint.port(), NettyChannelBuilder::forAddress)
                    .eventLoopGroup(group)
                    .channelType(channelType);
        }
        GrpcProviders.addMissing();
        NettyChannelBuilder channel = channelType == NioSocketChannel.class
                ? NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(endpoint.host()))
                        .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                : NativeLoop.unixSocket(endpoint.host());
        // Unset the TCP options that gRPC sets, or Netty warns about them for each unix socket connection.
        return channel.eventLoopGroup(group)
                .overrideAuthority(socketName(endpoint.host()))
                .withOption(ChannelOption.SO_KEEPALIVE, null)
                .withOption(ChannelOption.valueOf("io.netty.channel.epoll.EpollChannelOption#TCP_USER_TIMEOUT"), null);
    }

    /**
     * Returns the host name that the certificate of a unix socket must have. As in etcdctl, it is the socket's file
     * name without a port.
     */
    private static String socketName(String path) {
        String name = path.substring(path.lastIndexOf('/') + 1).replaceFirst(":\\d+$", "");
        try {
            return new URI(null, null, name, 1, null, null, null).getHost() == null ? "localhost" : name;
        } catch (URISyntaxException noHostName) {
            return "localhost";
        }
    }

    /** Shuts the threads down, and waits at most 5 s for them to terminate. */
    public void close() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(TERMINATION_SECONDS, TimeUnit.SECONDS);
    }

    /** A separate class, so that the epoll classes are linked only if they are on the class path. */
    private static final class NativeLoop {
        static boolean isAvailable() {
            return Epoll.isAvailable();
        }

        static NettyChannelBuilder unixSocket(String path) {
            return NettyChannelBuilder.forAddress(new DomainSocketAddress(path))
                    .channelType(EpollDomainSocketChannel.class, DomainSocketAddress.class);
        }

        static EventLoop start(int threads) {
            return new EventLoop(new EpollEventLoopGroup(threads, daemons()), EpollSocketChannel.class);
        }
    }
}
