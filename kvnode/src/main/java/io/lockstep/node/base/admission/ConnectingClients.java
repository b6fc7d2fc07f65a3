package io.lockstep.node.base.admission;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Notices a crowd in the queues for TLS handshakes and log-ins, where clients can't renew their leases. It judges by the
 * waits of those that leave, because the first queue is the kernel's, which shows a connection only when it is accepted.
 * The lock is between the threads that serve clients and the node's clock.
 */
public final class ConnectingClients {
    private static final long LONG_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A crowd is this many clients that wait long at the same time. */
    private static final int CROWD = 20;

    /** A crowd is over once this many more clients should have left, at its pace. */
    private static final int MISSING = 5;

    /**
     * After its handshake, a client may learn that its token is invalid, pause, and log in. No queue shows those steps. So for
     * this long after the long waits, a crowd goes on while many clients pass quickly. A busy member has such clients for ever.
     */
    private static final long TAIL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** When the latest long waits ended. */
    private final Deque<Long> endedNanos = new ArrayDeque<>();

    /** When the latest waits of any length ended, during a crowd's tail. */
    private final Deque<Long> passedNanos = new ArrayDeque<>();

    private boolean hadCrowd;
    private long crowdUntilNanos;
    private long tailUntilNanos;

    public synchronized void onWaitEnded(long waitedNanos, long nowNanos) {
        if (waitedNanos >= LONG_WAIT_NANOS) {
            long spanNanos = addAndSpan(endedNanos, nowNanos);
            if (waitedNanos >= spanNanos) { // it has waited behind all those others
                hadCrowd = true;
                crowdUntilNanos = nowNanos + Math.max(LONG_WAIT_NANOS, spanNanos / CROWD * MISSING);
                tailUntilNanos = nowNanos + TAIL_NANOS;
                return;
            }
        }
        if (hadCrowd && nowNanos - tailUntilNanos < 0 && addAndSpan(passedNanos, nowNanos) <= LONG_WAIT_NANOS) {
            crowdUntilNanos = nowNanos + Math.max(LONG_WAIT_NANOS, crowdUntilNanos - nowNanos);
        }
    }

    /** Returns the time in which the latest {@link #CROWD} clients have left, or the maximum if there are fewer. */
    private static long addAndSpan(Deque<Long> leftNanos, long nowNanos) {
        leftNanos.add(nowNanos);
        return leftNanos.size() < CROWD ? Long.MAX_VALUE : nowNanos - leftNanos.remove();
    }

    public synchronized boolean isCrowd(long nowNanos) {
        return hadCrowd && nowNanos - crowdUntilNanos < 0;
    }
}
