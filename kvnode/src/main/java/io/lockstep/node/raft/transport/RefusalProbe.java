package io.lockstep.node.raft.transport;

import io.lockstep.node.raft.PeerAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.time.Duration;

/**
 * Finds out whether a peer's port refuses connections. A dying process, or a proxy in front of a dead one, accepts and hangs up
 * before the first byte, which counts too. A timeout or an unknown host proves nothing.
 */
final class RefusalProbe {
    /** One connection alone may fall victim to the reset that has ended the peer's streams. */
    private static final int REFUSALS = 2;

    private RefusalProbe() {}

    /** Blocks. A living port with TLS takes the whole timeout, since it waits for the client to speak. */
    static boolean isRefused(PeerAddress peer, Duration timeout) {
        if (needsProxy(peer)) {
            return false;
        }
        try {
            for (InetAddress address : InetAddress.getAllByName(peer.host())) {
                for (int attempt = 0; attempt < REFUSALS; attempt++) {
                    if (!isRefused(new InetSocketAddress(address, peer.port()), (int) timeout.toMillis())) {
                        return false;
                    }
                }
            }
            return true;
        } catch (IOException noEvidence) {
            return false;
        }
    }

    private static boolean isRefused(InetSocketAddress address, int timeoutMillis) throws IOException {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            try {
                socket.connect(address, timeoutMillis);
                socket.setSoTimeout(timeoutMillis);
                return socket.getInputStream().read() < 0;
            } catch (SocketException e) {
                return e instanceof ConnectException || socket.isConnected();
            }
        }
    }

    /** gRPC follows the JVM's settings for HTTPS proxies. A direct connection may then be refused although the peer lives. */
    private static boolean needsProxy(PeerAddress peer) {
        ProxySelector selector = ProxySelector.getDefault();
        return selector != null
                && !selector.select(URI.create("https://" + peer.hostPort())).contains(Proxy.NO_PROXY);
    }
}
