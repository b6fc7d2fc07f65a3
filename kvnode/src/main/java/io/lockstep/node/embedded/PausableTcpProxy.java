package io.lockstep.node.embedded;

import io.lockstep.node.base.relay.PausableGate;
import io.lockstep.node.base.relay.TcpRelay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Optional;

/**
 * A port that forwards TCP connections to one node's client port, with two threads for each connection. While it is
 * cut, it holds everything back, including the end of a connection.
 */
final class PausableTcpProxy {
    /** Connections beyond this limit are closed at once. */
    static final int MAX_CONNECTIONS = 64;

    private static final int CHUNK_BYTES = 16 * 1024;

    private final PausableGate gate = new PausableGate();
    private final String schemeAndHost;
    private final TcpRelay relay;

    private PausableTcpProxy(URI url) throws IOException {
        InetSocketAddress node = new InetSocketAddress(url.getHost(), url.getPort());
        schemeAndHost = url.getScheme() + "://" + url.getHost();
        relay = new TcpRelay(
                new InetSocketAddress(InetAddress.getByName(url.getHost()), 0),
                node,
                client -> gates(),
                MAX_CONNECTIONS);
    }

    static PausableTcpProxy to(String clientUrl) {
        try {
            return new PausableTcpProxy(URI.create(clientUrl));
        } catch (IOException e) {
            throw new UncheckedIOException("no port can be opened for a link to " + clientUrl + ": " + e, e);
        }
    }

    String url() {
        return schemeAndHost + ":" + relay.port();
    }

    void cut() {
        gate.pause();
    }

    void heal() {
        gate.resume();
    }

    void close() {
        relay.abort();
        gate.resumeForever();
    }

    private Optional<TcpRelay.Gates> gates() {
        gate.awaitResumed(); // during a cut, the node must not see a new connection either
        return Optional.of(new TcpRelay.Gates(gate, gate, CHUNK_BYTES));
    }
}
