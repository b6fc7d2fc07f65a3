package io.lockstep.node.raft.transport;

import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** A TCP relay that passes everything until it is told to stop, and then as many bytes as it is told to; answers always. */
final class MeteredLink implements AutoCloseable {
    private static final int CHUNK_BYTES = 4_096;

    private final ServerSocket near = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    private final int farPort;
    private final Semaphore bytes = new Semaphore(Integer.MAX_VALUE / 2);
    private final ConcurrentLinkedQueue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final Map<Socket, Long> carried = new ConcurrentHashMap<>();
    /** The only connection that is metered; null for all. */
    private volatile @Nullable Socket only;

    MeteredLink() throws IOException {
        farPort = TestPortAllocator.take();
        daemon(this::accept);
    }

    /** Where the sender connects to. */
    int port() {
        return near.getLocalPort();
    }

    /** Where the receiver has to listen. */
    int farPort() {
        return farPort;
    }

    void stop() {
        bytes.drainPermits();
    }

    /** Stops only the connection that has carried the most. */
    void stopBusiest() {
        only = Collections.max(carried.entrySet(), Map.Entry.comparingByValue()).getKey();
        stop();
    }

    void pass(int count) {
        bytes.release(count);
    }

    private void accept() {
        while (!near.isClosed()) {
            try {
                join(near.accept());
            } catch (IOException e) {
                return;
            }
        }
    }

    private void join(Socket sender) {
        sockets.add(sender);
        try {
            Socket receiver = new Socket(InetAddress.getLoopbackAddress(), farPort);
            sockets.add(receiver);
            daemon(() -> relay(sender, receiver, bytes));
            daemon(() -> relay(receiver, sender, null));
        } catch (IOException e) {
            // Nobody listens there yet: the sender tries again.
            end(sender);
        }
    }

    private void relay(Socket from, Socket to, @Nullable Semaphore allowed) {
        byte[] chunk = new byte[CHUNK_BYTES];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int read = in.read(chunk); read >= 0; read = in.read(chunk)) {
                carried.merge(from, (long) read, Long::sum);
                if (allowed != null && (only == null || only == from)) {
                    allowed.acquireUninterruptibly(read);
                }
                out.write(chunk, 0, read);
            }
        } catch (IOException e) {
            // One side has gone: both go.
        }
    }

    private static void daemon(Runnable task) {
        Thread thread = new Thread(task, "metered-link");
        thread.setDaemon(true);
        thread.start();
    }

    private static void end(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // It is gone all the same.
        }
    }

    @Override
    public void close() throws IOException {
        near.close();
        sockets.forEach(MeteredLink::end);
        bytes.release(Integer.MAX_VALUE / 2);
    }
}
