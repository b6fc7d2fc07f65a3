package io.lockstep.node.embedded;

import io.lockstep.node.base.loops.DaemonThreads;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.HashSet;
import java.util.Set;

/**
 * A port that forwards TCP connections to one node's client port, with two threads for each connection. While it is
 * cut, it holds everything back, including the end of a connection.
 */
final class PausableTcpProxy {
    /** Connections beyond this limit are closed at once. */
    static final int MAX_CONNECTIONS = 64;

    private static final int BUFFER_BYTES = 16 * 1024;

    private final ServerSocket port;
    private final InetSocketAddress node;

    /** The clients' sockets. Guarded by this, as is {@code cut}: the test and the forwarding threads use both. */
    private final Set<Socket> clients = new HashSet<>();

    private boolean cut;

    private PausableTcpProxy(ServerSocket port, InetSocketAddress node) {
        this.port = port;
        this.node = node;
    }

    static PausableTcpProxy to(String clientUrl) {
        URI node = URI.create(clientUrl);
        try {
            ServerSocket port = new ServerSocket(0, MAX_CONNECTIONS, InetAddress.getByName(node.getHost()));
            PausableTcpProxy proxy = new PausableTcpProxy(port, new InetSocketAddress(node.getHost(), node.getPort()));
            proxy.inBackground(proxy::accept);
            return proxy;
        } catch (IOException e) {
            throw new UncheckedIOException("no port can be opened for a link to " + clientUrl + ": " + e, e);
        }
    }

    String url() {
        return "http://" + node.getHostString() + ":" + port.getLocalPort();
    }

    synchronized void cut() {
        cut = !port.isClosed();
    }

    synchronized void heal() {
        cut = false;
        notifyAll();
    }

    synchronized void close() {
        close(port);
        clients.forEach(PausableTcpProxy::close);
        heal();
    }

    private void accept() {
        try {
            while (true) {
                admit(port.accept());
            }
        } catch (IOException e) {
            close(); // If the port is still open, closing it refuses clients instead of leaving them waiting.
        }
    }

    private synchronized void admit(Socket client) {
        if (port.isClosed() || clients.size() == MAX_CONNECTIONS) {
            close(client);
        } else {
            clients.add(client);
            inBackground(() -> serve(client));
        }
    }

    private void serve(Socket client) {
        Socket server = new Socket();
        try {
            awaitHealed();
            server.connect(node);
        } catch (IOException e) {
            end(client, server); // the node is down
            return;
        }
        inBackground(() -> forward(server, client));
        forward(client, server);
    }

    private void forward(Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            to.setTcpNoDelay(true);
            int length;
            while ((length = from.getInputStream().read(buffer)) >= 0) {
                awaitHealed();
                to.getOutputStream().write(buffer, 0, length);
            }
        } catch (IOException e) {
            // One side is gone. The other notices when its socket is closed.
        }
        end(from, to);
    }

    private synchronized void end(Socket one, Socket other) {
        awaitHealed();
        for (Socket socket : Set.of(one, other)) {
            close(socket);
            clients.remove(socket);
        }
    }

    private synchronized void awaitHealed() {
        try {
            while (cut) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void inBackground(Runnable task) {
        DaemonThreads.newThread(task, "client-link-" + port.getLocalPort()).start();
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // The socket is released in any case.
        }
    }
}
