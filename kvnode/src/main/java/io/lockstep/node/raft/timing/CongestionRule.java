package io.lockstep.node.raft.timing;

import io.lockstep.node.raft.RaftConfig;

/**
 * Decides whether a link is so full of writes that the leader's heartbeats can't get through. The members at the two
 * ends of the link each decide independently, based on what they receive.
 *
 * <p><b>Problem.</b> Replicated entries or forwarded writes can keep the buffer of a low-bandwidth link full, so that
 * the link drops the packets of other connections. TCP then backs off for seconds on the connection that carries the
 * heartbeats. Each member would consider the other dead, although data is still arriving.
 *
 * <p><b>Rule.</b> A link is considered congested as soon as entries or forwarded writes arrive while the heartbeats are
 * late. A frozen, stalled or partitioned member is not mistaken for congestion, because it neither sends entries nor
 * acknowledges calls. The link stops being considered congested soon after the data stops. That happens immediately if
 * the peer reveals that it is not the leader, because its heartbeats have then ended and are not merely late.
 *
 * <p>Data can also overtake a heartbeat after either member was paused. The link therefore also stops being considered
 * congested once the heartbeats are on time again. The exception is a link whose heartbeats have been late repeatedly.
 * Such a link remains congested even after the heartbeats return, because the next delay may hold up the data as well.
 *
 * <p>This class has no clock or I/O. Any thread may call it.
 */
public final class CongestionRule {
    /** For how many election timeouts the data may pause, which lets TCP repeat a packet three times. */
    static final int PAUSE_TIMEOUTS = 3;

    /** For how many election timeouts the heartbeats may pause, which is enough to replace their connection. */
    static final int HEARTBEAT_TIMEOUTS = 15;

    private final long timeoutNanos;
    private final long pauseNanos;
    private final long lateNanos;
    private final long memoryNanos;
    private long heartbeatNanos;
    private long dataNanos;
    private long evidenceNanos;
    private boolean isLasting;

    public CongestionRule(RaftConfig.Timing timing, long nowNanos) {
        timeoutNanos = timing.electionTimeout().toNanos();
        pauseNanos = PAUSE_TIMEOUTS * timeoutNanos;
        lateNanos = timing.heartbeatInterval().toNanos() + timeoutNanos / 4;
        memoryNanos = HEARTBEAT_TIMEOUTS * timeoutNanos;
        heartbeatNanos = nowNanos - memoryNanos;
        dataNanos = heartbeatNanos;
        evidenceNanos = heartbeatNanos;
    }

    /**
     * Records a heartbeat. Any AppendEntries request without entries counts as one. A leader sends such a request at
     * the start of each term, and after each failure.
     */
    public synchronized void onHeartbeat(long nowNanos) {
        heartbeatNanos = nowNanos;
    }

    /** The peer has asked for votes, or has said that it does not lead. */
    public synchronized void onLeadershipEnded(long nowNanos) {
        // Data is reported late, with the time of its arrival, so that time may be before now.
        heartbeatNanos = nowNanos - 2 * memoryNanos;
        evidenceNanos = heartbeatNanos;
    }

    public synchronized void onData(long nowNanos) {
        dataNanos = nowNanos;
        if (nowNanos - heartbeatNanos > lateNanos) {
            boolean isRepeated = isLasting || heartbeatNanos - evidenceNanos > 0;
            onEvidence(isRepeated && nowNanos - evidenceNanos < memoryNanos, nowNanos);
        }
    }

    /** Records that the kernel has measured a delay, which no pause explains. */
    public synchronized void onDelay(long nowNanos) {
        onEvidence(true, nowNanos);
    }

    /**
     * Records evidence of congestion. Evidence counts only on a link that carries heartbeats, which excludes a link
     * between two followers.
     */
    private void onEvidence(boolean lasts, long nowNanos) {
        if (nowNanos - heartbeatNanos < memoryNanos) {
            isLasting = lasts;
            dataNanos = nowNanos;
            evidenceNanos = nowNanos;
        }
    }

    /** Whether there was a heartbeat within the election timeout. */
    public synchronized boolean hasHeartbeats(long nowNanos) {
        return nowNanos - heartbeatNanos < timeoutNanos;
    }

    public synchronized boolean isCongested(long nowNanos) {
        boolean isOnTimeAgain = heartbeatNanos - evidenceNanos > timeoutNanos;
        return nowNanos - dataNanos < pauseNanos
                && nowNanos - evidenceNanos < memoryNanos
                && (isLasting || !isOnTimeAgain);
    }
}
