package io.lockstep.node.raft.transport;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.base.tls.PortTlsContexts;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.proto.host.GrpcChannelBuilders;
import io.netty.channel.Channel;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the gRPC channels to other members. The channels use this member's TLS certificates, if it has any. */
record PeerDialer(RaftConfig config, @Nullable PortTlsContexts tls, PeerTlsFailureLog failures) {
    private static final Logger LOG = LoggerFactory.getLogger(PeerDialer.class);

    static PeerDialer of(RaftConfig config) throws RaftStartException {
        PeerTls files = config.port().tls().orElse(null);
        try {
            return new PeerDialer(
                    config,
                    files == null ? null : PortTlsContexts.ofMembers(files.member()),
                    new PeerTlsFailureLog(LOG::warn));
        } catch (IOException e) {
            throw new RaftStartException(String.valueOf(e.getMessage()), e);
        }
    }

    PeerConnection.Route route(EventLoops on) {
        return new PeerConnection.Route((peer, plain, monitor) -> newChannel(peer, on, plain, monitor), on);
    }

    private ManagedChannel newChannel(PeerAddress peer, EventLoops on, boolean plain, RoundTripMonitor monitor) {
        NettyChannelBuilder builder = GrpcChannelBuilders.to(peer.host(), peer.port(), NettyChannelBuilder::forAddress);
        PortTlsContexts contexts = plain ? null : tls;
        if (contexts == null) {
            builder.usePlaintext();
        } else {
            builder.sslContext(contexts.client());
        }
        on.configure(builder, (int) config.deadPeerTimeout().toMillis());
        builder.channelFactory(() -> {
            Channel socket = on.newSocket();
            monitor.attachTo(socket);
            if (contexts != null) {
                socket.pipeline().addFirst(new OutgoingTlsObserver(contexts, failures, peer));
                socket.pipeline().addFirst(sourceAddressPicker().inBackground());
            }
            return socket;
        });
        return builder.directExecutor()
                .maxInboundMessageSize(config.maxFrameBytes())
                .flowControlWindow(PeerTransport.WINDOW_BYTES)
                .disableRetry()
                .build();
    }

    private SourceAddressPicker sourceAddressPicker() {
        List<String> hosts =
                config.port().advertised().stream().map(PeerAddress::host).toList();
        return new SourceAddressPicker(config.port().tls().orElseThrow(), hosts, PeerAddressCheck.Dns.SYSTEM);
    }
}
