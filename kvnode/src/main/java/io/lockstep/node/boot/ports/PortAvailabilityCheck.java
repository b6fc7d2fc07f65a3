package io.lockstep.node.boot.ports;

import io.lockstep.node.boot.ports.ListenAddresses.Listener;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.proto.file.PosixFiles;
import io.lockstep.proto.host.PortProbe;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/**
 * Checks that the node can listen on its addresses before it opens its state. Otherwise the failure would come halfway
 * through startup, with an obscure message from a library.
 */
public final class PortAvailabilityCheck {
    private static final int LOWEST_FOR_EVERYBODY = 1024;

    private PortAvailabilityCheck() {}

    /**
     * Checks that the addresses can all be bound.
     *
     * @throws IOException with a one-line message that names the address, the reason, and what to do
     */
    public static void require(NodeConfig config) throws IOException {
        List<Listener> listeners = new ListenAddresses(config).all();
        for (int i = 0; i < listeners.size(); i++) {
            Listener listener = listeners.get(i);
            try {
                requireOwnAddress(listener, listeners.subList(0, i));
                if (listener.address() instanceof UnixDomainSocketAddress unix) {
                    requireFree(unix);
                } else {
                    requireFree(listener.resolved());
                }
            } catch (IOException e) {
                throw new IOException(
                        "can't listen for " + listener.whom() + " on "
                                + listener.url().authority() + ": " + e.getMessage(),
                        e);
            }
        }
    }

    private static void requireOwnAddress(Listener listener, List<Listener> earlier) throws IOException {
        for (Listener other : earlier) {
            if ((listener.url().isUnixSocket() || listener.url().port() != 0)
                    && overlap(other.address(), listener.address())) {
                throw new IOException("--" + other.setting() + " already uses this address, as " + other.url()
                        + "; give each URL an address of its own");
            }
        }
    }

    private static boolean overlap(SocketAddress first, SocketAddress second) {
        return first.equals(second)
                || (first instanceof InetSocketAddress one
                        && second instanceof InetSocketAddress other
                        && one.getPort() == other.getPort()
                        && (one.getAddress().isAnyLocalAddress()
                                || other.getAddress().isAnyLocalAddress()));
    }

    private static void requireFree(InetSocketAddress address) throws IOException {
        try {
            PortProbe.requireFree(address);
        } catch (IOException e) {
            throw new IOException(why(address, e), e);
        }
    }

    /** An existing file is deleted only if it is a socket on which nobody listens. */
    private static void requireFree(UnixDomainSocketAddress address) throws IOException {
        Path file = address.getPath();
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            requireAbandoned(address);
            Files.delete(file);
        }
        try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.bind(address);
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage() + "; give a path of at most 100 bytes, in a directory that this user may write to",
                    e);
        }
        Files.delete(file);
    }

    private static void requireAbandoned(UnixDomainSocketAddress address) throws IOException {
        if (!PosixFiles.isSocket(address.getPath())) {
            throw new IOException("it is a file and not a socket; remove it, or choose another path");
        }
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.configureBlocking(false);
            probe.connect(address);
        } catch (ConnectException nobodyListens) {
            return;
        }
        throw new IOException(
                "another program has the socket (\"ss -lxp\" shows which); stop it, or choose another path");
    }

    private static String why(InetSocketAddress address, IOException e) throws IOException {
        InetAddress host = address.getAddress();
        if (!host.isAnyLocalAddress() && !host.isLoopbackAddress() && NetworkInterface.getByInetAddress(host) == null) {
            return "this machine has no such address; give one that it has, or 0.0.0.0 for all";
        }
        String message = String.valueOf(e.getMessage());
        if (address.getPort() < LOWEST_FOR_EVERYBODY && !message.contains("in use")) {
            return message + "; ports below 1024 need root or CAP_NET_BIND_SERVICE, so choose a higher one";
        }
        // The system translates the message into the user's language.
        return e instanceof BindException
                ? "another program has the port (\"ss -ltnp\" shows which); stop it, or choose another port"
                : message;
    }
}
