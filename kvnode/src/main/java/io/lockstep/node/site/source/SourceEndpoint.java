package io.lockstep.node.site.source;

import io.grpc.Attributes;
import io.grpc.Channel;
import io.grpc.ClientTransportFilter;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.base.tls.OutgoingTls;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.SiteAccess;
import io.lockstep.proto.host.GrpcChannelBuilders;
import io.lockstep.proto.host.ReconnectTimer;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * One member of the source, with its channel. The lock is shared by the threads that make calls and the one that closes
 * the client.
 */
final class SourceEndpoint {
    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;
    /** etcd treats overly frequent pings as abuse. */
    private static final long PING_SECONDS = 10;

    private final HostPort address;
    private final SiteAccess access;
    private final EventLoops loops;

    private @Nullable ManagedChannel channel;
    /** The channel that the native one has replaced. It stays open, since a caller may still hold it, and gRPC lets it go idle. */
    private @Nullable ManagedChannel replaced;

    private boolean isNative;
    /** Whether the current channel's connection could also be made by BoringSSL. Written by event loops, read by callers. */
    private volatile boolean fitsNative;

    /** Whether the channel was asked for since its {@link ReconnectTimer} last checked. */
    private boolean used;

    private boolean closed;

    /**
     * Whether this member lacks the {@code Sites} service. The flag is cleared when the member fails to answer. Written
     * by event loops, read by callers.
     */
    volatile boolean withoutSites;

    SourceEndpoint(HostPort address, SiteAccess access, EventLoops loops) {
        this.address = address;
        this.access = access;
        this.loops = loops;
    }

    /**
     * Returns the channel, opening it if necessary.
     *
     * @throws io.grpc.StatusRuntimeException if the client is closed, or the files for TLS can't be used
     */
    synchronized Channel channel() {
        if (closed) {
            throw Status.CANCELLED
                    .withDescription("this node has closed its connection to the other site")
                    .asRuntimeException();
        }
        ManagedChannel usable = channel;
        if (usable == null || (fitsNative && !isNative)) {
            isNative = usable != null;
            fitsNative = false;
            usable = open();
            replaceWith(usable);
            new ReconnectTimer(usable, loops.any(), this::takeUsed, !address.tls()).start();
        }
        used = true;
        return usable;
    }

    private synchronized boolean takeUsed() {
        boolean was = used;
        used = false;
        return was;
    }

    /** Makes the next call look the name up again, and open a new connection. Open calls continue. */
    synchronized void disconnect() {
        if (channel != null) {
            channel.enterIdle();
        }
    }

    private void replaceWith(ManagedChannel fresh) {
        if (replaced != null) {
            replaced.shutdownNow();
        }
        replaced = channel;
        channel = fresh;
    }

    private ManagedChannel open() {
        NettyChannelBuilder builder =
                GrpcChannelBuilders.to(address.host(), address.port(), NettyChannelBuilder::forAddress);
        loops.configure(builder, CONNECT_TIMEOUT_MILLIS);
        builder.directExecutor()
                .disableServiceConfigLookUp()
                .maxInboundMessageSize(SiteMemory.OF_PROCESS.responseBytes())
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_SECONDS, TimeUnit.SECONDS);
        if (!address.tls()) {
            return builder.usePlaintext().build();
        }
        try {
            return builder.sslContext(
                            OutgoingTls.context(access.authorities(), access.certificate(), access.key(), isNative))
                    .addTransportFilter(new KeyObserver())
                    .build();
        } catch (IOException e) {
            throw Status.FAILED_PRECONDITION.withDescription(e.getMessage()).asRuntimeException();
        }
    }

    /**
     * Handles a failure of this member. A broken TLS channel is dropped so that the next call rereads the certificate
     * files, which may have been renewed, and begins with the JDK's TLS again.
     */
    void failed() {
        withoutSites = false;
        ManagedChannel old = null;
        synchronized (this) {
            if (address.tls() && channel != null && channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                old = channel;
                channel = null;
            }
        }
        if (old != null) {
            old.shutdownNow();
        }
    }

    void close() {
        List<ManagedChannel> open;
        synchronized (this) {
            closed = true;
            open = Stream.of(channel, replaced).filter(Objects::nonNull).toList();
            channel = null;
        }
        open.forEach(ManagedChannel::shutdownNow);
    }

    private final class KeyObserver extends ClientTransportFilter {
        @Override
        public Attributes transportReady(Attributes connection) {
            SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
            fitsNative = session != null && OutgoingTls.fitsNativeTls(session);
            return connection;
        }
    }

    @Override
    public String toString() {
        return address.url();
    }
}
