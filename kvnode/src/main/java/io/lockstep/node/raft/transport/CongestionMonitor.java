package io.lockstep.node.raft.transport;

import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.RaftConfig;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a {@link CongestionRule} for each role of this member on one link, and turns their verdicts into longer timeouts. */
final class CongestionMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(CongestionMonitor.class);
    private static final long LOG_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final PeerMember peer;
    private final long timeoutNanos;
    private final CongestionRule asLeader;
    private final CongestionRule asFollower;

    /** Timer thread only. */
    private long loggedNanos = System.nanoTime() - LOG_PAUSE_NANOS;

    CongestionMonitor(PeerMember peer, RaftConfig.Timing timing) {
        this.peer = peer;
        this.timeoutNanos = timing.electionTimeout().toNanos();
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
        return leaderExtensionNanos() > 0 || followerExtensionNanos() > 0;
    }

    long leaderExtensionNanos() {
        return asLeader.isCongested(System.nanoTime()) ? CongestionRule.HEARTBEAT_TIMEOUTS * timeoutNanos : 0;
    }

    long followerExtensionNanos() {
        return asFollower.isCongested(System.nanoTime()) ? CongestionRule.HEARTBEAT_TIMEOUTS * timeoutNanos : 0;
    }

    /** Returns how much longer the link's own timeouts are. Called by the timer thread. */
    long tick(long nowNanos) {
        if (!isCongested()) {
            return 0;
        }
        if (nowNanos - loggedNanos >= LOG_PAUSE_NANOS) {
            loggedNanos = nowNanos;
            LOG.info(
                    "timeouts for peer {} are longer for now: data arrives late, as on a full link or after a pause",
                    peer.address().hostPort());
        }
        return CongestionRule.PAUSE_TIMEOUTS * timeoutNanos;
    }
}
