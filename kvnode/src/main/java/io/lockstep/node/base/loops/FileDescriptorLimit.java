package io.lockstep.node.base.loops;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps connections from using up the process's file descriptors, because a node that can't open its next log file
 * stops. Some descriptors are reserved for the node's own files, and a connection that would need one of them is closed
 * as soon as it is accepted.
 *
 * <p>Counting open files is slow, so it happens at most four times a second. Each connection accepted in between counts
 * as one more file.
 */
final class FileDescriptorLimit {
    private static final Logger LOG = LoggerFactory.getLogger(FileDescriptorLimit.class);
    private static final long COUNT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long MAX_RESERVED = 1_000;

    private final String connections;
    private final LongSupplier openFiles;
    private final long maxFiles;
    private final long reserved;
    private final AtomicLong refused = new AtomicLong();

    /** The descriptors left for connections. Guarded by this, because any event loop may accept a connection. */
    private long free;

    private long countedNanos;
    private long loggedNanos;

    /**
     * Creates a limit.
     *
     * @param connections the name of these connections in log messages
     * @param reservedShare the divisor for the reserve: 4 reserves a quarter of all descriptors
     * @param nowNanos the current {@link System#nanoTime}
     */
    FileDescriptorLimit(String connections, int reservedShare, LongSupplier openFiles, long maxFiles, long nowNanos) {
        this.connections = connections;
        this.openFiles = openFiles;
        this.maxFiles = maxFiles;
        this.reserved = Math.min(maxFiles / reservedShare, MAX_RESERVED);
        this.countedNanos = nowNanos - COUNT_INTERVAL_NANOS;
        this.loggedNanos = nowNanos - LOG_INTERVAL_NANOS;
    }

    /** Returns the limit of this process. If the operating system does not report one, connections are unlimited. */
    static FileDescriptorLimit ofProcess(String connections, int reservedShare) {
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        return system instanceof UnixOperatingSystemMXBean unix
                ? new FileDescriptorLimit(
                        connections,
                        reservedShare,
                        unix::getOpenFileDescriptorCount,
                        unix.getMaxFileDescriptorCount(),
                        System.nanoTime())
                : new FileDescriptorLimit(connections, reservedShare, () -> 0, Long.MAX_VALUE, System.nanoTime());
    }

    /** Returns whether a new connection fits, with {@code headroom} more, and counts it. */
    boolean admit(int headroom, long nowNanos) {
        synchronized (this) {
            if (nowNanos - countedNanos >= COUNT_INTERVAL_NANOS) {
                countedNanos = nowNanos;
                free = maxFiles - reserved - openFiles.getAsLong();
            }
            if (free > headroom) {
                free--;
                return true;
            }
            refused.incrementAndGet();
            if (nowNanos - loggedNanos < LOG_INTERVAL_NANOS) {
                return false;
            }
            loggedNanos = nowNanos;
        }
        LOG.warn(
                "{}: connections are refused, since this process may open {} files and reserves {} for its data:"
                        + " raise the limit (ulimit -n) or close connections",
                connections,
                maxFiles,
                reserved);
        return false;
    }

    long refused() {
        return refused.get();
    }
}
