package io.lockstep.node.raft.transport;

import com.google.common.base.Suppliers;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.base.tls.PortTlsContexts;
import io.lockstep.node.raft.PeerAddress;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a peer's port refuses connections, which is evidence that the peer has crashed.
 *
 * <p>A dying process, or a proxy in front of a dead process, accepts a connection and then closes it without sending a
 * byte. This counts as a refusal too. The probe sends the first bytes of the protocol, because some proxies connect to
 * their backend only after they have received data. A timeout or an unknown host does not count as a refusal.
 */
final class RefusalProbe {
    /**
     * How many connections must be refused. A single refusal is not enough, because it may have been caused by the same
     * reset that ended the peer's streams.
     */
    private static final int REFUSALS = 2;

    private final EventLoops loops;
    private final Duration timeout;
    private final Supplier<byte[]> greeting;
    /** Written by the thread that closes the port, read by workers and event loops. */
    private volatile boolean isClosed;

    RefusalProbe(EventLoops loops, @Nullable PortTlsContexts tls, Duration timeout) {
        this.loops = loops;
        this.timeout = timeout;
        this.greeting = Suppliers.memoize(
                () -> tls == null ? ByteBufUtil.getBytes(Http2CodecUtil.connectionPrefaceBuf()) : clientHello(tls));
    }

    /** Call it before the event loops close, which would log an error for each new connection. */
    void close() {
        isClosed = true;
    }

    /**
     * Returns a TLS ClientHello. A healthy port with TLS would close the connection if it received any other bytes
     * first.
     */
    private static byte[] clientHello(PortTlsContexts tls) {
        SSLEngine engine = tls.client().newEngine(ByteBufAllocator.DEFAULT);
        try {
            ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
            engine.wrap(ByteBuffer.allocate(0), hello);
            return Arrays.copyOf(hello.array(), hello.position());
        } catch (SSLException e) {
            return new byte[0]; // a direct connection needs no greeting
        } finally {
            ReferenceCountUtil.release(engine);
        }
    }

    /** Blocks only to resolve the host. The callbacks of the future must not block. */
    CompletableFuture<Boolean> isRefused(PeerAddress peer) {
        CompletableFuture<Boolean> all = CompletableFuture.completedFuture(!needsProxy(peer));
        try {
            for (InetAddress host : InetAddress.getAllByName(peer.host())) {
                for (int attempt = 0; attempt < REFUSALS; attempt++) {
                    InetSocketAddress address = new InetSocketAddress(host, peer.port());
                    all = all.thenCompose(
                            refused -> refused ? isRefused(address) : CompletableFuture.completedFuture(false));
                }
            }
            return all;
        } catch (UnknownHostException noEvidence) {
            return CompletableFuture.completedFuture(false);
        }
    }

    private CompletableFuture<Boolean> isRefused(InetSocketAddress address) {
        if (isClosed) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> refused = new CompletableFuture<>();
        ChannelFuture connecting =
                loops.bootstrap().handler(new Greeter(refused)).connect(address);
        connecting.addListener(done -> {
            if (!done.isSuccess()) {
                refused.complete(
                        done.cause() instanceof ConnectException && !(done.cause() instanceof ConnectTimeoutException));
            }
        });
        return refused.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((result, failure) -> connecting.channel().close());
    }

    /**
     * gRPC follows the JVM's settings for HTTPS proxies. A direct connection may then be refused although the peer
     * lives.
     */
    private static boolean needsProxy(PeerAddress peer) {
        ProxySelector selector = ProxySelector.getDefault();
        return selector != null
                && !selector.select(URI.create("https://" + peer.hostPort())).contains(Proxy.NO_PROXY);
    }

    private final class Greeter extends ChannelInboundHandlerAdapter {
        private final CompletableFuture<Boolean> refused;

        Greeter(CompletableFuture<Boolean> refused) {
            this.refused = refused;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            ctx.writeAndFlush(Unpooled.wrappedBuffer(greeting.get()));
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            ReferenceCountUtil.release(bytes);
            refused.complete(false);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            refused.complete(true);
        }

        /** A reset counts as hanging up. */
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            refused.complete(cause instanceof IOException);
        }
    }
}
