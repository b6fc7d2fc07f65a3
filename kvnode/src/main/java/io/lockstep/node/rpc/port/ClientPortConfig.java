package io.lockstep.node.rpc.port;

import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.http.HttpAccess;
import io.lockstep.node.rpc.http.HttpLimits;
import io.lockstep.node.rpc.http.PageSet;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * Where and how clients are served.
 *
 * @param listen port 0 takes a free one; empty: only calls in process are served
 * @param tls needed if any address is for TLS
 */
public record ClientPortConfig(
        List<Address> listen, Optional<ClientTls> tls, RpcLimits limits, HttpLimits http, HttpAccess access) {
    /**
     * One listen URL.
     *
     * @param socket of TCP, or a {@link java.net.UnixDomainSocketAddress}
     * @param grpc whether it serves gRPC
     * @param pages what it serves next to that
     */
    public record Address(SocketAddress socket, boolean tls, boolean grpc, PageSet pages) {
        public Address {
            if (socket instanceof InetSocketAddress tcp && tcp.isUnresolved()) {
                throw new IllegalArgumentException("listen address " + tcp.getHostString() + " can't be resolved");
            }
        }

        /** One that serves everything. */
        public Address(SocketAddress socket, boolean tls) {
            this(socket, tls, true, PageSet.ALL);
        }
    }

    public ClientPortConfig(List<Address> listen, Optional<ClientTls> tls, RpcLimits limits, HttpLimits http) {
        this(listen, tls, limits, http, HttpAccess.OPEN);
    }

    public ClientPortConfig {
        listen = List.copyOf(listen);
        if (tls.isEmpty() && listen.stream().anyMatch(Address::tls)) {
            throw new IllegalArgumentException(
                    "a listen URL for clients begins with https://: give a certificate and a key for it");
        }
    }
}
