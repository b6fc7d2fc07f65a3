package io.lockstep.node.base.admission;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Notices a crowd of clients that are connecting, and can't renew leases yet if they have any. There are two signs of it:
 *
 * <ul>
 *   <li>Many clients wait a long time for a TLS handshake or a log-in. A wait is measured when it ends, because the first
 *       queue is the kernel's, which shows a connection only when it is accepted.
 *   <li>The number of open connections rises quickly. A client needs several steps before it can renew, and the steps
 *       can take longer than a TTL together, although no single wait is long. Short-lived connections don't raise
 *       this number, however many there are.
 * </ul>
 *
 * <p>The lock is between the threads that serve clients and the node's clock.
 */
public final class ConnectingClients {
    private static final long LONG_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A crowd is this many clients that wait long at the same time. */
    private static final int CROWD = 20;

    /** A crowd is over once this many more clients should have left, at its pace. */
    private static final int MISSING = 5;

    /**
     * After its handshake, a client may learn that its token is invalid, pause, and log in. No queue shows those steps. So for
     * this long after either sign, a crowd goes on while many clients pass quickly. A busy member has such clients for ever.
     */
    private static final long TAIL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** This many more open connections within {@link #SURGE_NANOS} are a crowd too. */
    private static final int SURGE = 200;

    private static final long SURGE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** When the latest long waits ended. */
    private final Deque<Long> endedNanos = new ArrayDeque<>();

    /** When the latest waits of any length ended, during a crowd's tail. */
    private final Deque<Long> passedNanos = new ArrayDeque<>();

    private boolean hadCrowd;
    private long crowdUntilNanos;
    private long tailUntilNanos;
    private long longestWaitNanos;

    /** The number of open connections from which a rise is measured, and when it was seen. */
    private long baseConnections = Long.MAX_VALUE;

    private long baseNanos;

    public synchronized void onWaitEnded(long waitedNanos, long nowNanos) {
        if (waitedNanos >= LONG_WAIT_NANOS) {
            long spanNanos = addAndSpan(endedNanos, nowNanos);
            if (waitedNanos >= spanNanos) { // it has waited behind all those others
                onCrowd(Math.max(LONG_WAIT_NANOS, spanNanos / CROWD * MISSING), nowNanos);
                longestWaitNanos = Math.max(longestWaitNanos, waitedNanos);
                return;
            }
        }
        if (hadCrowd && nowNanos - tailUntilNanos < 0 && addAndSpan(passedNanos, nowNanos) <= LONG_WAIT_NANOS) {
            crowdUntilNanos = nowNanos + Math.max(LONG_WAIT_NANOS, crowdUntilNanos - nowNanos);
        }
    }

    /** The node's clock calls this on every tick. */
    public synchronized void onOpenConnections(long open, long nowNanos) {
        boolean isRecent = nowNanos - baseNanos <= SURGE_NANOS;
        boolean isSurge = isRecent && open - baseConnections >= SURGE;
        if (isSurge) {
            onCrowd(Math.max(LONG_WAIT_NANOS, hadCrowd ? crowdUntilNanos - nowNanos : 0), nowNanos);
        }
        if (isSurge || !isRecent || open <= baseConnections) {
            baseConnections = open;
            baseNanos = nowNanos;
        }
    }

    private void onCrowd(long lastsNanos, long nowNanos) {
        longestWaitNanos = isCrowd(nowNanos) ? longestWaitNanos : 0;
        hadCrowd = true;
        crowdUntilNanos = nowNanos + lastsNanos;
        tailUntilNanos = nowNanos + TAIL_NANOS;
    }

    /** Returns the time in which the latest {@link #CROWD} clients have left, or the maximum if there are fewer. */
    private static long addAndSpan(Deque<Long> leftNanos, long nowNanos) {
        leftNanos.add(nowNanos);
        return leftNanos.size() < CROWD ? Long.MAX_VALUE : nowNanos - leftNanos.remove();
    }

    public synchronized boolean isCrowd(long nowNanos) {
        return hadCrowd && nowNanos - crowdUntilNanos < 0;
    }

    /** Returns the longest wait in the latest crowd, or 0 if only the number of connections has risen. */
    public synchronized long longestWaitNanos() {
        return longestWaitNanos;
    }
}
