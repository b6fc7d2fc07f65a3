package io.lockstep.node.raft.leadership;

import io.lockstep.node.raft.leadership.LeadershipPolicy.Reason;
import io.lockstep.node.raft.leadership.ReplicationWatchdog.PeerProgress;
import io.lockstep.node.raft.leadership.StallRules.Work;
import io.lockstep.node.raft.timing.ProgressMonitor.Level;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The input of the {@link LeadershipPolicy}: everything that it knows about this member and its peers at one moment.
 *
 * @param peers the other voters and learners
 * @param lossyLinks the ids of the members whose links have lost large packets since the last observation
 * @param wishes the transfers that were requested from outside the policy. Each {@link Reason} maps to the id of the
 *     member that should become the leader
 */
record Observation(Self self, List<Peer> peers, Set<Long> lossyLinks, Map<Reason, Long> wishes) {
    /** JRaft's state. A candidate counts as a follower. */
    enum Role {
        FOLLOWS,
        LEADS,
        TRANSFERS
    }

    /**
     * @param levels the progress of this member's own work
     * @param callbackNanos how long a leader now waits for the voters to call back
     */
    record Self(
            Role role,
            long term,
            boolean votes,
            long lastIndex,
            boolean isDamaged,
            Map<Work, Level> levels,
            long callbackNanos) {}

    /** What a member reports about itself. */
    enum Health {
        /** The member's work is slow, too few voters can call it, or it has not responded. */
        UNFIT,
        /** The member's state is damaged. It counts towards a majority, but should not become the leader. */
        DAMAGED,
        HEALTHY
    }

    /**
     * What is known about the calls that a peer makes on its own connections.
     *
     * @param silentNanos for how long none has arrived here
     * @param reachMajority whether they reach a majority without this member, according to the peer's last response
     */
    record Calls(long silentNanos, boolean reachMajority) {}

    /**
     * @param health the health that the peer has just reported. Peers are asked only while the policy's last decision
     *     requires it
     * @param links the voters that the peer can reach, according to the last round of latency measurements
     */
    record Peer(PeerProgress progress, Fitness fitness, Health health, Set<Long> links, Calls calls) {
        boolean isHealthy() {
            return health == Health.HEALTHY;
        }

        long id() {
            return progress.memberId();
        }
    }

    List<Peer> otherVoters() {
        return peers.stream().filter(peer -> peer.progress().votes()).toList();
    }

    int voters() {
        return otherVoters().size() + (self.votes() ? 1 : 0);
    }

    boolean reaches(long memberId) {
        return peers.stream()
                .anyMatch(peer -> peer.id() == memberId && peer.progress().reachable());
    }

    boolean reachesMajority() {
        long reached = otherVoters().stream()
                .filter(peer -> peer.progress().reachable())
                .count();
        return 2 * (reached + 1) > voters();
    }
}
