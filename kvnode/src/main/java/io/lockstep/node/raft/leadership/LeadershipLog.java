package io.lockstep.node.raft.leadership;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.leadership.LeadershipPolicy.Transfer;
import io.lockstep.node.raft.leadership.StallRules.Verdict;
import io.lockstep.node.raft.leadership.StallRules.Work;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what the {@link LeadershipPolicy} decides. */
record LeadershipLog(RaftConfig config) {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipLog.class);

    void onTransfer(Transfer transfer) {
        String why = switch (transfer.reason()) {
            case STOP -> "this member stops";
            case REMOVAL -> "this member is being removed";
            case STALL -> "this member is stalled";
            case DAMAGE -> "this member's state is damaged";
            case OPERATOR -> "an operator has asked for it";
            case UNREACHABLE ->
                "the other members can't connect to this member; check that its peer port is open to them";
            case LOST_REPLICATOR -> "replication to a member has died";
            case LAGGING -> "this member's work lags";
            case SLOW -> "it would commit faster";
        };
        LOG.info("leadership goes to member {}, because {}", Long.toHexString(transfer.target()), why);
    }

    void onLostReplicator(long memberId) {
        offWatchdog(() -> LOG.error(
                "replication to member {} died, so this leader looks for a successor", Long.toHexString(memberId)));
    }

    void onPacketLoss(PeerMember peer) {
        offWatchdog(() -> LOG.warn(
                "the link to member {} passes small packets, but loses large ones; check its MTU", peer.idText()));
    }

    void onStall(Verdict changed) {
        if (!changed.isStalled()) {
            offWatchdog(() -> LOG.info("{} is no longer stalled", config.title()));
            return;
        }
        offWatchdog(() -> LOG.error(
                "{} is stalled: {}; check {}. {}",
                config.title(),
                changed.trouble(),
                changed.trouble().equals(Work.REPLICATION.trouble) ? "their MTU" : "the disk of " + config.directory(),
                changed.handsOver()
                        ? "It will not lead until it has recovered"
                        : "It keeps its role, because there is no majority of healthy members to take over"));
    }

    /**
     * Logs from a new thread, because the log file may be on the disk that hangs, and the watchdog thread must not
     * block.
     */
    private static void offWatchdog(Runnable line) {
        DaemonThreads.newThread(line, "raft-stall-report").start();
    }
}
