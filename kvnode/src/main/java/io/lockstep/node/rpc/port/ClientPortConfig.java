package io.lockstep.node.rpc.port;

import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.http.ExposedHttpPaths;
import io.lockstep.node.rpc.http.HttpAccessConfig;
import io.lockstep.node.rpc.http.HttpLimits;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The addresses and limits of the client port.
 *
 * @param listen the addresses; port 0 picks a free port. If empty, only calls from this process are served
 * @param tls required if any address uses TLS
 */
public record ClientPortConfig(
        List<Address> listen,
        Optional<ClientTls> tls,
        RpcLimits limits,
        HttpLimits http,
        HttpAccessConfig access,
        Pings pings) {
    /**
     * One listen URL.
     *
     * @param socket a TCP address or a {@link java.net.UnixDomainSocketAddress}
     * @param alsoPlain whether an address with TLS also serves clients without it
     * @param grpc whether this address serves gRPC
     * @param paths the HTTP paths that this address serves
     */
    public record Address(SocketAddress socket, boolean tls, boolean alsoPlain, boolean grpc, ExposedHttpPaths paths) {
        public Address {
            if (socket instanceof InetSocketAddress tcp && tcp.isUnresolved()) {
                throw new IllegalArgumentException("listen address " + tcp.getHostString() + " can't be resolved");
            }
        }

        /** Creates an address that serves gRPC and all HTTP paths. */
        public Address(SocketAddress socket, boolean tls) {
            this(socket, tls, false, true, ExposedHttpPaths.ALL);
        }
    }

    /** An idle gRPC connection is pinged after the interval, and closed if no response comes within the timeout. */
    public record Pings(Duration interval, Duration timeout) {}

    public ClientPortConfig {
        listen = List.copyOf(listen);
        if (tls.isEmpty() && listen.stream().anyMatch(Address::tls)) {
            throw new IllegalArgumentException(
                    "a listen URL for clients begins with https://: give a certificate and a key for it");
        }
    }
}
