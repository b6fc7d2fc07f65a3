package io.lockstep.node.base.relay;

import io.lockstep.node.base.loops.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP relay. It connects each accepted connection to one target, and forwards bytes in each direction as that
 * direction's gate allows. While a gate blocks, TCP's flow control holds the sender back. If the target is down, the
 * relay closes the connection, and tries again for the next one. Each direction of a connection has a thread.
 */
public final class TcpRelay implements AutoCloseable {
    private static final int DEFAULT_CHUNK_BYTES = 1 << 16;
    private static final int BACKLOG = 64;
    private static final long ACCEPT_RETRY_NANOS = 1_000_000;

    private final ServerSocket listener;
    private final InetSocketAddress target;
    private final GateSelector gateSelector;
    private final int maxConnections;

    /** The accepted sockets. Guarded by this: the relay's threads and the thread that closes it use them. */
    private final Set<Socket> connections = new HashSet<>();

    /** Controls one direction of one or more connections. */
    public interface Gate {
        /** Blocks until this many bytes may pass. */
        void pass(int bytes) throws InterruptedException;

        /** Sees the first {@code count} bytes of the buffer, just before they are forwarded. */
        default void observe(byte[] buffer, int count) {}

        /** Blocks until the end of the connection may pass. */
        default void passEnd() {}
    }

    /**
     * The gates for both directions of a connection.
     *
     * @param chunkBytes the most bytes that a gate is asked to pass at once
     */
    public record Gates(Gate toTarget, Gate fromTarget, int chunkBytes) {
        public Gates(Gate toTarget, Gate fromTarget) {
            this(toTarget, fromTarget, DEFAULT_CHUNK_BYTES);
        }
    }

    /** Chooses the gates for a new connection. If it returns none, the relay closes the connection. */
    public interface GateSelector {
        Optional<Gates> gates(Socket accepted) throws IOException;
    }

    /** @param at the address to listen on; port 0 picks a free port */
    public TcpRelay(InetSocketAddress at, InetSocketAddress target, GateSelector gateSelector) throws IOException {
        this(at, target, gateSelector, Integer.MAX_VALUE);
    }

    /** @param maxConnections connections beyond this limit are closed at once */
    public TcpRelay(InetSocketAddress at, InetSocketAddress target, GateSelector gateSelector, int maxConnections)
            throws IOException {
        this.listener = new ServerSocket(at.getPort(), BACKLOG, at.getAddress());
        this.target = target;
        this.gateSelector = gateSelector;
        this.maxConnections = maxConnections;
        inBackground(this::accept);
    }

    /** Returns the port that the relay listens on. */
    public int port() {
        return listener.getLocalPort();
    }

    private void inBackground(Runnable work) {
        DaemonThreads.newThread(work, "relay-to-" + target).start();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                admit(listener.accept());
            } catch (IOException e) {
                // The relay was closed, or this process has no file descriptor left.
                LockSupport.parkNanos(ACCEPT_RETRY_NANOS);
            }
        }
    }

    private synchronized void admit(Socket accepted) {
        if (listener.isClosed() || connections.size() == maxConnections) {
            close(accepted);
        } else {
            connections.add(accepted);
            inBackground(() -> serve(accepted));
        }
    }

    private synchronized void release(Socket accepted) {
        close(accepted);
        connections.remove(accepted);
    }

    private void serve(Socket accepted) {
        try {
            gateSelector.gates(accepted).ifPresent(gates -> connect(accepted, gates));
        } catch (IOException e) {
            // The other side has gone already.
        } finally {
            release(accepted);
        }
    }

    private void connect(Socket accepted, Gates gates) {
        try (Socket connected = new Socket()) {
            connected.connect(target);
            inBackground(() -> forward(connected, accepted, gates.fromTarget(), gates.chunkBytes()));
            forward(accepted, connected, gates.toTarget(), gates.chunkBytes());
        } catch (IOException e) {
            gates.fromTarget().passEnd(); // the target is down
        }
    }

    /** Forwards bytes until one side closes the connection, and then closes the other side. */
    private static void forward(Socket from, Socket to, Gate gate, int chunkBytes) {
        byte[] buffer = new byte[chunkBytes];
        try {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                gate.pass(count);
                gate.observe(buffer, count);
                out.write(buffer, 0, count);
            }
        } catch (IOException e) {
            // One side is gone.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            gate.passEnd();
            close(from);
            close(to);
        }
    }

    private static void close(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception e) {
            // The socket is not needed any more.
        }
    }

    /** Stops accepting connections. Open connections continue until one side closes them. */
    @Override
    public void close() {
        close(listener);
    }

    /** Stops accepting connections, and closes the open ones. The caller must then unblock its gates. */
    public synchronized void abort() {
        close();
        connections.forEach(socket -> close(socket));
    }
}
