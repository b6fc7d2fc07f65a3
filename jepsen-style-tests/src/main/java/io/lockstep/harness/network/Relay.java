package io.lockstep.harness.network;

import io.lockstep.harness.process.Pause;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;

/**
 * A TCP relay: it connects each connection that it accepts to one target, and passes bytes in both directions, when their gate
 * lets them. Bytes that are held back stay with their sender, as TCP has it. A target that is down ends the connection, and is tried
 * again for the next one.
 *
 * <p>Each direction of a connection has a thread. The tests of {@code kvnode}, which cannot see this module, have a small relay
 * of their own.
 */
public final class Relay implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 16;

    private final ServerSocket door;
    private final InetSocketAddress target;
    private final Doorkeeper doorkeeper;

    /** One direction of a connection, or of several. */
    public interface Gate {
        /** Blocks until so many bytes may pass. */
        void pass(int bytes) throws InterruptedException;
    }

    /** Both directions of a connection. */
    public record Gates(Gate toTarget, Gate fromTarget) {}

    /** Assigns a new connection its gates; without any the connection is closed. */
    public interface Doorkeeper {
        Optional<Gates> gates(Socket accepted) throws IOException;
    }

    /** @param at port 0 takes a free one */
    public Relay(InetSocketAddress at, InetSocketAddress target, Doorkeeper doorkeeper) throws IOException {
        this.door = new ServerSocket(at.getPort(), 0, at.getAddress());
        this.target = target;
        this.doorkeeper = doorkeeper;
        inBackground(this::accept);
    }

    /** Where it accepts connections. */
    public int port() {
        return door.getLocalPort();
    }

    private void inBackground(Runnable work) {
        Thread thread = new Thread(work, "relay-to-" + target);
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!door.isClosed()) {
            try {
                Socket accepted = door.accept();
                inBackground(() -> connect(accepted));
            } catch (IOException e) {
                Pause.millis(1); // closed, or this process has no file descriptor left
            }
        }
    }

    private void connect(Socket accepted) {
        Socket connected = new Socket();
        try {
            Optional<Gates> gates = doorkeeper.gates(accepted);
            if (gates.isPresent()) {
                connected.connect(target);
                inBackground(() -> passOn(connected, accepted, gates.get().fromTarget()));
                passOn(accepted, connected, gates.get().toTarget());
            }
        } catch (IOException e) {
            // The target is down, or the other side has gone already.
        } finally {
            close(accepted);
            close(connected);
        }
    }

    /** Until one side closes the connection; then the other side has to learn of it. */
    private static void passOn(Socket from, Socket to, Gate gate) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            to.setTcpNoDelay(true);
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                gate.pass(count);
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
            // Nobody needs it any more.
        }
    }

    /** Accepts no more connections; those that are open last as long as their ends. */
    @Override
    public void close() {
        close(door);
    }
}
