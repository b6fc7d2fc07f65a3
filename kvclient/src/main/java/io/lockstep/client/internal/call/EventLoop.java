package io.lockstep.client.internal.call;

import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.client.Endpoint;
import io.lockstep.proto.host.GrpcProviders;
import io.lockstep.proto.host.HostChannels;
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
 * The network threads of one client: epoll where netty's native part is on the class path, NIO otherwise. An application
 * decides on the version of netty, and Spring Boot 3 has 4.1: so these are the groups that both 4.1 and 4.2 have.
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

    /** Asked by name, since the class is absent where the native part is not on the class path. */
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
            return HostChannels.to(endpoint.host(), endpoint.port(), NettyChannelBuilder::forAddress)
                    .eventLoopGroup(group)
                    .channelType(channelType);
        }
        GrpcProviders.addMissing();
        NettyChannelBuilder channel = channelType == NioSocketChannel.class
                ? NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(endpoint.host()))
                        .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
                : NativeLoop.unixSocket(endpoint.host());
        // gRPC sets these options of TCP, and netty would warn of them with each connection.
        return channel.eventLoopGroup(group)
                .overrideAuthority(socketName(endpoint.host()))
                .withOption(ChannelOption.SO_KEEPALIVE, null)
                .withOption(ChannelOption.valueOf("io.netty.channel.epoll.EpollChannelOption#TCP_USER_TIMEOUT"), null);
    }

    /** What the certificate behind a unix socket must name. As for etcdctl, that is the file's name, without a port. */
    private static String socketName(String path) {
        String name = path.substring(path.lastIndexOf('/') + 1).replaceFirst(":\\d+$", "");
        try {
            return new URI(null, null, name, 1, null, null, null).getHost() == null ? "localhost" : name;
        } catch (URISyntaxException noHostName) {
            return "localhost";
        }
    }

    /** Ends the threads; blocks until they are gone, at most 5 s. */
    public void close() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(TERMINATION_SECONDS, TimeUnit.SECONDS);
    }

    /** Apart, so that the epoll classes are linked only where they are. */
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
