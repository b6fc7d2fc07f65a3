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
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Creates the gRPC channels to other members. The channels use this member's TLS certificates, if it has any. */
record PeerDialer(RaftConfig config, @Nullable PortTlsContexts tls) {
    static PeerDialer of(RaftConfig config) throws RaftStartException {
        PeerTls files = config.port().tls().orElse(null);
        try {
            return new PeerDialer(config, files == null ? null : PortTlsContexts.ofMembers(files.member()));
        } catch (IOException e) {
            throw new RaftStartException(String.valueOf(e.getMessage()), e);
        }
    }

    PeerConnection.Route route(EventLoops on) {
        return new PeerConnection.Route((peer, plain, monitor) -> newChannel(peer, on, plain, monitor), on);
    }

    private ManagedChannel newChannel(PeerAddress peer, EventLoops on, boolean plain, RoundTripMonitor monitor) {
        NettyChannelBuilder builder = GrpcChannelBuilders.to(peer.host(), peer.port(), NettyChannelBuilder::forAddress);
        if (tls == null || plain) {
            builder.usePlaintext();
        } else {
            builder.sslContext(tls.client());
        }
        on.configure(builder, (int) config.deadPeerTimeout().toMillis());
        monitor.attachTo(builder);
        return builder.directExecutor()
                .maxInboundMessageSize(config.maxFrameBytes())
                .flowControlWindow(PeerTransport.WINDOW_BYTES)
                .disableRetry()
                .build();
    }
}
