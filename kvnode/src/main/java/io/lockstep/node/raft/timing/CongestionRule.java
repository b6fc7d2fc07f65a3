package io.lockstep.node.raft.timing;

import io.lockstep.node.raft.RaftConfig;

/**
 * Decides whether writes crowd a leader's heartbeats out of a link. Each end of the link judges by what it receives.
 *
 * <p><b>Problem.</b> Entries or forwarded writes keep the buffer of a thin link full, so it drops the packets of the other
 * connections. TCP then backs off for seconds, and the members take each other for dead, although data arrives.
 *
 * <p><b>Rule.</b> A link is congested once such data arrives while the heartbeats are late. A member that is frozen, stalled or cut
 * off neither sends entries nor acknowledges calls. The verdict ends soon after the data stops, and at once if the peer shows that it
 * does not lead, because its heartbeats are then not late, but over.
 *
 * <p>After a pause of either member, data can overtake a heartbeat too. So the verdict also ends once the heartbeats are on time again.
 * Only if they are late repeatedly does it outlast their return, because the next delay may then hold up the data as well.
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

    /** Any AppendEntries without entries counts. A leader sends one first in each term, and after each failure. */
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

    /** Evidence counts only on a link with heartbeats, and so not between two followers. */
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
