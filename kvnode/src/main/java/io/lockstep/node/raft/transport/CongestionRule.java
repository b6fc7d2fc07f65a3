package io.lockstep.node.raft.transport;

import io.lockstep.node.raft.RaftConfig;

/**
 * Decides whether writes crowd a leader's heartbeats out of a link. Each end of the link judges by what it receives.
 *
 * <p><b>Problem.</b> Entries or forwarded writes keep the buffer of a thin link full, so it drops the packets of the other
 * connections. TCP then backs off for seconds, and the members take each other for dead, although data arrives.
 *
 * <p><b>Rule.</b> A link is congested once such data arrives while the heartbeats are late. A member that is frozen, stalled or cut
 * off neither sends entries nor acknowledges calls. The verdict ends soon after the data stops, or once the heartbeats have long
 * been on time.
 *
 * <p>This class has no clock or I/O. Any thread may call it.
 */
final class CongestionRule {
    /** For how many election timeouts the data may pause, which lets TCP repeat a packet three times. */
    static final int PAUSE_TIMEOUTS = 3;

    /** For how many election timeouts the heartbeats may pause, which is enough to replace their connection. */
    static final int HEARTBEAT_TIMEOUTS = 15;

    private final long pauseNanos;
    private final long lateNanos;
    private final long memoryNanos;
    private long heartbeatNanos;
    private long dataNanos;
    private long evidenceNanos;

    CongestionRule(RaftConfig.Timing timing, long nowNanos) {
        long timeoutNanos = timing.electionTimeout().toNanos();
        pauseNanos = PAUSE_TIMEOUTS * timeoutNanos;
        lateNanos = timing.heartbeatInterval().toNanos() + timeoutNanos / 4;
        memoryNanos = HEARTBEAT_TIMEOUTS * timeoutNanos;
        heartbeatNanos = nowNanos - memoryNanos;
        dataNanos = heartbeatNanos;
        evidenceNanos = heartbeatNanos;
    }

    /** Any AppendEntries without entries counts. A leader sends one first in each term, and after each failure. */
    synchronized void onHeartbeat(long nowNanos) {
        heartbeatNanos = nowNanos;
    }

    synchronized void onData(long nowNanos) {
        dataNanos = nowNanos;
        if (nowNanos - heartbeatNanos > lateNanos) {
            onDelay(nowNanos);
        }
    }

    /** Records that the link delays data. That counts only on a link with heartbeats, and so not between two followers. */
    synchronized void onDelay(long nowNanos) {
        if (nowNanos - heartbeatNanos < memoryNanos) {
            dataNanos = nowNanos;
            evidenceNanos = nowNanos;
        }
    }

    synchronized boolean isCongested(long nowNanos) {
        return nowNanos - dataNanos < pauseNanos && nowNanos - evidenceNanos < memoryNanos;
    }
}
