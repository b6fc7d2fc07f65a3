package io.lockstep.client.internal.call;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.client.ClientTls;
import io.lockstep.client.Endpoint;
import io.lockstep.proto.host.ReconnectTimer;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Opens channels over the network, all on the client's own event loop. Any thread. */
public final class GrpcChannelFactory {
    /** Short enough to try the next endpoint before the call's deadline, even if a host silently drops packets. */
    private static final int CONNECT_TIMEOUT_MILLIS = 1500;

    private final EventLoop eventLoop;
    private final Executor lookups;
    private final Duration keepAlive;
    private final @Nullable SslContext tls;

    /**
     * @param lookups runs host name lookups, which block; it must not be the event loop
     */
    public GrpcChannelFactory(EventLoop eventLoop, Executor lookups, Duration keepAlive, @Nullable ClientTls tls) {
        this.eventLoop = eventLoop;
        this.lookups = lookups;
        this.keepAlive = keepAlive;
        this.tls = tls == null ? null : new RenewingSslContext(tls);
    }

    /** Whether the user has left the keep-alive checks of connections on. */
    boolean keepsAlive() {
        return !keepAlive.isZero();
    }

    /** @param wasUsed see {@link ReconnectTimer} */
    ManagedChannel open(Endpoint endpoint, BooleanSupplier wasUsed) {
        NettyChannelBuilder builder = eventLoop
                .channelTo(endpoint)
                // A direct executor is safe because gRPC's listeners in this client never block; see RetryingCall.
                .directExecutor()
                // The executor for name lookups. gRPC's default executor has a thread that would outlive the client.
                .offloadExecutor(lookups)
                .disableServiceConfigLookUp()
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                // No limit: an oversized response would make a successful write look failed.
                .maxInboundMessageSize(Integer.MAX_VALUE);
        if (keepsAlive()) {
            builder.keepAliveTime(keepAlive.toNanos(), TimeUnit.NANOSECONDS)
                    .keepAliveTimeout(keepAlive.toNanos(), TimeUnit.NANOSECONDS);
        }
        SslContext context = tls;
        if (!endpoint.tls()) {
            builder.usePlaintext();
        } else if (context != null) {
            builder.sslContext(context);
        }
        ManagedChannel channel = builder.build();
        new ReconnectTimer(channel, eventLoop.group(), wasUsed, !endpoint.tls()).start();
        return channel;
    }
}
