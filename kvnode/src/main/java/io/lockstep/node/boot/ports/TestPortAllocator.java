package io.lockstep.node.boot.ports;

import io.lockstep.proto.host.PortProbe;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Chooses loopback ports for the servers of tests and measurements. Such a port must stay free while nobody listens on
 * it: before its server starts, and while the server is down.
 *
 * <p>So the ports lie below the kernel's ephemeral range, from which it serves port 0 and outgoing connections. And the
 * UDP port of the same number is held as a claim, which other processes that use this class respect.
 */
public final class TestPortAllocator {
    private static final int FIRST = 23_000;
    private static final int BEYOND = 32_000;
    private static final int MAX_TRIES = 1_000;
    /** Each claim is an open file. Beyond this number, the oldest is dropped. */
    private static final int MAX_CLAIMS = 1_024;

    /** Static, since ports belong to the process. Any thread uses it, under the lock of the class. */
    private static final Map<Integer, DatagramSocket> CLAIMS = new LinkedHashMap<>();

    private TestPortAllocator() {}

    /** Claims a port on which nobody listens. */
    public static int take() {
        for (int tries = 0; tries < MAX_TRIES; tries++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, BEYOND);
            if (claim(port)) {
                return port;
            }
        }
        throw new UncheckedIOException(new IOException("found no free port between " + FIRST + " and " + BEYOND));
    }

    /** Claims this port, unless somebody has claimed it or listens on it. */
    public static synchronized boolean claim(int port) {
        if (CLAIMS.containsKey(port)) {
            return false;
        }
        try {
            CLAIMS.put(port, new DatagramSocket(port, InetAddress.getLoopbackAddress()));
            PortProbe.requireFree(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        } catch (IOException taken) {
            release(port);
            return false;
        }
        if (CLAIMS.size() > MAX_CLAIMS) {
            release(CLAIMS.keySet().iterator().next());
        }
        return true;
    }

    /** Ends this process's claim of the port, if it has one. */
    public static synchronized void release(int port) {
        DatagramSocket claim = CLAIMS.remove(port);
        if (claim != null) {
            claim.close();
        }
    }
}
