package io.lockstep.node.base.loops;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps connections from exhausting the heap of a process that may open very many files. Any event loop may call. */
final class ConnectionMemoryLimit {
    /** A connection with TLS and a watch takes two thirds of this. */
    static final int HEAP_BYTES_PER_CONNECTION = 24 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionMemoryLimit.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String connections;
    private final long maxOpen;
    private long open;
    private long refused;
    private long loggedNanos;

    /** @param connections the name of these connections in log messages */
    ConnectionMemoryLimit(String connections, long heapBytes) {
        this.connections = connections;
        this.maxOpen = heapBytes / HEAP_BYTES_PER_CONNECTION;
    }

    /** Returns whether a new connection fits, with {@code headroom} more. If so, it counts until {@link #release}. */
    synchronized boolean admit(int headroom, long nowNanos) {
        if (open + headroom < maxOpen) {
            open++;
            return true;
        }
        if (refused++ == 0 || nowNanos - loggedNanos >= LOG_INTERVAL_NANOS) {
            loggedNanos = nowNanos;
            LOG.warn(
                    "{}: connections are refused, since the heap has space for {}: raise the memory limit or -Xmx, or close connections",
                    connections,
                    maxOpen);
        }
        return false;
    }

    synchronized void release() {
        open--;
    }

    synchronized long open() {
        return open;
    }

    synchronized long refused() {
        return refused;
    }
}
