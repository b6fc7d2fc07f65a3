package io.lockstep.node.raft.transport;

import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.timing.CongestionRule;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether the link to one peer is congested. It keeps two instances of {@link CongestionRule}: one for when this
 * member is the leader, and one for when it follows the peer.
 */
final class CongestionMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(CongestionMonitor.class);
    private static final long LOG_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final PeerMember peer;
    private final CongestionRule asLeader;
    private final CongestionRule asFollower;

    /** Timer thread only. */
    private long loggedNanos = System.nanoTime() - LOG_PAUSE_NANOS;

    CongestionMonitor(PeerMember peer, RaftConfig.Timing timing) {
        this.peer = peer;
        this.asLeader = new CongestionRule(timing, System.nanoTime());
        this.asFollower = new CongestionRule(timing, System.nanoTime());
    }

    CongestionRule asLeader() {
        return asLeader;
    }

    CongestionRule asFollower() {
        return asFollower;
    }

    boolean isCongested() {
        long nowNanos = System.nanoTime();
        return asLeader.isCongested(nowNanos) || asFollower.isCongested(nowNanos);
    }

    /** Called by the timer thread. */
    void logIfCongested(long nowNanos) {
        if (nowNanos - loggedNanos >= LOG_PAUSE_NANOS && isCongested()) {
            loggedNanos = nowNanos;
            LOG.info(
                    "timeouts for member {} are longer for now: data arrives late, as on a full link or after a pause",
                    peer.idText());
        }
    }
}
