package io.lockstep.node.raft.transport;

import io.grpc.Attributes;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.base.tls.CertificateHosts;
import io.lockstep.node.base.tls.MemberTls;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.proto.pem.Certificates;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the address from which this member connects to another.
 *
 * <p><b>Problem.</b> The kernel may choose an address that the member's certificate lacks, such as a virtual IP of keepalived
 * or kube-vip. The connection then fails the other member's {@link PeerAddressCheck}.
 *
 * <p><b>Rule.</b> In that case, the member connects from an address that it advertises, if that is local and its certificate
 * names it. Otherwise the kernel chooses, because with several interfaces a peer may drop packets from any other address. A
 * virtual IP moves, so each connection gets its own decision.
 *
 * <p>Any thread may call this class. A decision asks DNS, so it blocks.
 */
final class SourceAddressPicker extends NettyChannelBuilder.LocalSocketPicker {
    private final PeerTls tls;
    private final List<String> advertised;
    private final PeerAddressCheck.Dns dns;

    /** @param advertised the hosts of this member's peer URLs */
    SourceAddressPicker(PeerTls tls, List<String> advertised, PeerAddressCheck.Dns dns) {
        this.tls = tls;
        this.advertised = advertised;
        this.dns = dns;
    }

    /** Returns a handler for the head of a new socket. gRPC itself would call a picker on threads that must not block. */
    ChannelHandler inBackground() {
        return new ChannelOutboundHandlerAdapter() {
            @Override
            public void connect(
                    ChannelHandlerContext ctx, SocketAddress peer, SocketAddress unset, ChannelPromise connected) {
                Runnable connect = () -> ctx.connect(peer, createSocketAddress(peer, Attributes.EMPTY), connected);
                DaemonThreads.newThread(connect, "peer-source-address").start();
            }
        };
    }

    /** Returns the address to bind to; null if the kernel should choose. */
    @Override
    public @Nullable SocketAddress createSocketAddress(SocketAddress peer, Attributes attributes) {
        if (!tls.demandsNamedAddress() || !(peer instanceof InetSocketAddress remote) || remote.isUnresolved()) {
            return null;
        }
        MemberTls member = tls.member();
        Path own = member.outgoing().orElse(member.files()).certificate();
        try {
            return replacement(CertificateHosts.of(Certificates.read(own).getFirst()), remote)
                    .map(address -> new InetSocketAddress(address, 0))
                    .orElse(null);
        } catch (IOException beingReplaced) {
            return null;
        }
    }

    /** The cheap questions come first, so that a member asks DNS only for its own name unless it has several addresses. */
    private Optional<InetAddress> replacement(CertificateHosts certified, InetSocketAddress peer) {
        return source(null, peer)
                .filter(usual -> !certified.addresses().contains(usual))
                .flatMap(usual -> advertised.stream()
                        .flatMap(host -> dns.addressesOf(host).stream())
                        .filter(own -> canReach(own, peer) && isNamed(own, certified))
                        .findFirst()
                        .filter(_ -> !isNamed(usual, certified)));
    }

    private boolean isNamed(InetAddress address, CertificateHosts certified) {
        return certified.addresses().contains(address)
                || certified
                        .namesToResolve(advertised)
                        .anyMatch(host -> dns.addressesOf(host).contains(address));
    }

    /** Debian maps a machine's own name to the loopback, and kube-proxy makes the kernel route from there to other machines. */
    private static boolean canReach(InetAddress own, InetSocketAddress peer) {
        return own.getClass() == peer.getAddress().getClass()
                && own.isLoopbackAddress() == peer.getAddress().isLoopbackAddress()
                && source(own, peer).isPresent();
    }

    /**
     * Returns the source address of the route to a peer; empty if there is none. Connecting a datagram socket sends nothing.
     *
     * @param from null lets the kernel choose
     */
    private static Optional<InetAddress> source(@Nullable InetAddress from, InetSocketAddress peer) {
        try (DatagramSocket socket = new DatagramSocket(0, from)) {
            socket.connect(peer);
            return Optional.of(socket.getLocalAddress());
        } catch (IOException | UncheckedIOException noRoute) {
            return Optional.empty();
        }
    }
}
