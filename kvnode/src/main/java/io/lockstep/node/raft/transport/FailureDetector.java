package io.lockstep.node.raft.transport;

/**
 * Distinguishes a dead connection from a slow one.
 *
 * <p><b>Problem.</b> TCP keeps a connection open for minutes after a firewall has silently dropped it. A late response
 * does not prove that the connection is dead, because the peer may be waiting for its disk. A response on another
 * connection to the same peer proves nothing about this connection either.
 *
 * <p><b>Rule.</b> If a connection is needed but has become silent, this member sends a ping on it, to which the peer's
 * event loop responds immediately. The connection is dead if nothing at all arrives on it within the timeout. The ping
 * may be queued behind a lot of data, but in that case the peer acknowledges the data as it arrives (see
 * {@link InboundMeter}), so the connection is not silent.
 *
 * <p>This class has no clock or I/O. The timer thread passes in the time of a {@link ListeningClock}, and gets a
 * verdict back.
 */
final class FailureDetector {
    /** What waits for the connection. */
    enum Demand {
        NONE,
        NORMAL,
        /**
         * A vote or a heartbeat is waiting. To speed up a failover, the silence before the ping counts towards the
         * timeout too, up to half of the timeout.
         */
        URGENT
    }

    enum Verdict {
        WAIT,
        PING,
        DEAD
    }

    private final long timeoutNanos;
    private long checkedNanos;
    private long silentNanos;
    /** The length of the silence when the ping was sent; 0 if no ping is in flight. */
    private long pingedAfterNanos;

    FailureDetector(long timeoutNanos, long nowNanos) {
        this.timeoutNanos = timeoutNanos;
        this.checkedNanos = nowNanos;
    }

    /** @param heard whether anything has arrived since the last check */
    Verdict check(long nowNanos, boolean heard, Demand demand) {
        silentNanos += nowNanos - checkedNanos;
        checkedNanos = nowNanos;
        if (heard) {
            silentNanos = 0;
            pingedAfterNanos = 0;
        } else if (isSuspect()) {
            long countedNanos = demand == Demand.URGENT ? Math.min(pingedAfterNanos, timeoutNanos / 2) : 0;
            return silentNanos - pingedAfterNanos + countedNanos >= timeoutNanos ? Verdict.DEAD : Verdict.WAIT;
        } else if (demand != Demand.NONE && silentNanos > timeoutNanos / 8) {
            pingedAfterNanos = silentNanos;
            return Verdict.PING;
        }
        return Verdict.WAIT;
    }

    /** Whether nothing has arrived since a ping was sent. */
    boolean isSuspect() {
        return pingedAfterNanos > 0;
    }
}
