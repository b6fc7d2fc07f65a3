package io.lockstep.bench.http2;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLParameters;

/** Creates sockets and their event loops, with epoll where it is available. */
public final class Sockets {
    private Sockets() {}

    public static EventLoopGroup newEventLoop(String threadName) {
        return new MultiThreadIoEventLoopGroup(
                1,
                new DefaultThreadFactory(threadName, true),
                Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    /** Whether the clients can use BoringSSL, which leaves more of the machine to the servers. */
    public static boolean hasNativeTls() {
        return OpenSsl.isAvailable();
    }

    /**
     * Returns a handler that makes a full handshake. It knows no host name, and so neither resumes a session nor checks that name.
     */
    public static SslHandler newTlsHandler(SslContext tls, Channel channel, Executor tasks) {
        SslHandler handler = tls.newHandler(channel.alloc(), tasks);
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("");
        handler.engine().setSSLParameters(parameters);
        handler.setHandshakeTimeoutMillis(0); // the connection has its own
        return handler;
    }

    public static Channel newChannel() {
        return Epoll.isAvailable() ? new EpollSocketChannel() : new NioSocketChannel();
    }
}
