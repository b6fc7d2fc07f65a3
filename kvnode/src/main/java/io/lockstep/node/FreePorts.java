package io.lockstep.node;

import io.lockstep.node.config.HostPort;
import io.lockstep.node.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that the node can listen on its addresses before it opens its state. Otherwise the failure would come halfway
 * through startup, with an obscure message from a library.
 */
final class FreePorts {
    private static final int LOWEST_FOR_EVERYBODY = 1024;

    private FreePorts() {}

    /**
     * Checks that the client and peer addresses can all be bound.
     *
     * @throws IOException with a one-line message that names the address, the reason, and what to do
     */
    static void require(NodeConfig config) throws IOException {
        List<ServerSocket> held = new ArrayList<>(); // keep all bound, to detect two settings that name one port
        try {
            for (HostPort url : config.listenClientUrls()) {
                held.add(bind("clients", url, Wiring.resolved("listen-client-urls", url)));
            }
            HostPort peers = config.listenPeerUrl();
            held.add(bind("the other members", peers, Wiring.resolved("listen-peer-urls", peers)));
        } finally {
            for (ServerSocket socket : held) {
                socket.close();
            }
        }
    }

    private static ServerSocket bind(String whom, HostPort url, InetSocketAddress address) throws IOException {
        ServerSocket socket = new ServerSocket();
        try {
            socket.bind(address);
            return socket;
        } catch (IOException e) {
            socket.close();
            throw new IOException("can't listen for " + whom + " on " + url.authority() + ": " + why(address, e), e);
        }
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
        return message.contains("in use")
                ? "another program has the port (\"ss -ltnp\" shows which); stop it, or choose another port"
                : message;
    }
}
