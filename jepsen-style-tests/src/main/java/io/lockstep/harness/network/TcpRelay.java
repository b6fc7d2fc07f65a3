package io.lockstep.harness.network;

import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;

/**
 * A TCP relay. It connects each accepted connection to one target, and forwards bytes in each direction as that
 * direction's gate allows. While a gate blocks, TCP's flow control holds the sender back. If the target is down, the
 * relay closes the connection, and tries again for the next one. Each direction of a connection has a thread.
 */
public final class TcpRelay implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 16;

    private final ServerSocket listener;
    private final InetSocketAddress target;
    private final GateSelector gateSelector;

    /** Controls one direction of one or more connections. */
    public interface Gate {
        /** Blocks until this many bytes may pass. */
        void pass(int bytes) throws InterruptedException;

        /** Sees the first {@code count} bytes of the buffer, just before they are forwarded. */
        default void observe(byte[] buffer, int count) {}
    }

    /** The gates for both directions of a connection. */
    public record Gates(Gate toTarget, Gate fromTarget) {}

    /** Chooses the gates for a new connection. If it returns none, the relay closes the connection. */
    public interface GateSelector {
        Optional<Gates> gates(Socket accepted) throws IOException;
    }

    /** @param at the address to listen on; port 0 picks a free port */
    public TcpRelay(InetSocketAddress at, InetSocketAddress target, GateSelector gateSelector) throws IOException {
        this.listener = new ServerSocket(at.getPort(), 0, at.getAddress());
        this.target = target;
        this.gateSelector = gateSelector;
        inBackground(this::accept);
    }

    /** Returns the port that the relay listens on. */
    public int port() {
        return listener.getLocalPort();
    }

    private void inBackground(Runnable work) {
        Thread thread = new Thread(work, "relay-to-" + target);
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket accepted = listener.accept();
                inBackground(() -> connect(accepted));
            } catch (IOException e) {
                Wait.millis(1); // the relay was closed, or this process has no file descriptor left
            }
        }
    }

    private void connect(Socket accepted) {
        Socket connected = new Socket();
        try {
            Optional<Gates> gates = gateSelector.gates(accepted);
            if (gates.isPresent()) {
                connected.connect(target);
                inBackground(() -> forward(connected, accepted, gates.get().fromTarget()));
                forward(accepted, connected, gates.get().toTarget());
            }
        } catch (IOException e) {
            // The target is down, or the other side has gone already.
        } finally {
            close(accepted);
            close(connected);
        }
    }

    /** Forwards bytes until one side closes the connection, and then closes the other side. */
    private static void forward(Socket from, Socket to, Gate gate) {
        byte[] buffer = new byte[BUFFER_BYTES];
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
}
