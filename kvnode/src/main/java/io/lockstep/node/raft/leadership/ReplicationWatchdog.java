package io.lockstep.node.raft.leadership;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Detects that replication to a peer has stopped without an error.
 *
 * <p><b>Problem.</b> JRaft has one replicator for each peer, which sends the log to that peer. JRaft can lose a
 * replicator without reporting an error (JRaft #1271 and #1274). Heartbeats continue, so the followers never elect
 * another leader. The affected follower then falls behind forever. If a majority is affected, every write hangs.
 *
 * <p><b>Rule.</b> A peer is <i>stuck</i> if it is reachable and lacks entries, but nothing has been in flight to it for
 * a long time. The leader then transfers leadership to a healthy voter, which starts new replicators. This node stops
 * if there is no such voter, or if it remains the leader and a peer remains stuck.
 *
 * <p><b>Why it does no harm.</b> A peer that is merely slow always has entries or a snapshot in flight, so it is never
 * considered stuck. If this process was paused, the timeouts restart.
 *
 * <p>This class has no clock or I/O. A single thread passes in the time and the peers' progress, and gets a verdict
 * back.
 */
final class ReplicationWatchdog {
    /**
     * The progress of replication to one peer.
     *
     * @param votes whether the peer is a voter, and so may become leader
     * @param reachable whether the peer is connected and has accepted the handshake
     * @param lastActivityNanos when the peer last had entries, a probe or a snapshot in flight, or became reachable
     */
    record PeerProgress(long memberId, boolean votes, boolean reachable, long matchedIndex, long lastActivityNanos) {}

    /** The action that a check calls for, which is almost always none. */
    sealed interface Verdict {
        record None() implements Verdict {}

        record HandOver(long stuckMemberId) implements Verdict {}

        record Stop(long stuckMemberId) implements Verdict {}
    }

    private static final Verdict NONE = new Verdict.None();

    private final long timeoutNanos;
    private boolean led;
    /**
     * For each member that lacks entries, the time since which every check has found it behind. One check alone proves
     * nothing, because the entry may just have been appended.
     */
    private Map<Long, Long> lackingSinceNanos = Map.of();

    private long checkedNanos;
    /** The last check that found no stuck peer. */
    private long healthyNanos;

    ReplicationWatchdog(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /** Looks for a stuck peer and decides what to do. Call it at least once a second. */
    Verdict check(long nowNanos, boolean leads, long lastLogIndex, List<PeerProgress> peers) {
        // A paused process sends nothing either, so a long gap between checks restarts the timeouts.
        boolean restarts = !led || nowNanos - checkedNanos > timeoutNanos / 3;
        led = leads;
        checkedNanos = nowNanos;
        if (restarts || !leads) {
            lackingSinceNanos = Map.of();
        }
        if (!leads) {
            return NONE;
        }
        lackingSinceNanos = lacking(nowNanos, lastLogIndex, peers);
        Optional<PeerProgress> stuck =
                peers.stream().filter(peer -> isStuck(peer, nowNanos)).findFirst();
        if (stuck.isEmpty()) {
            healthyNanos = nowNanos;
            return NONE;
        }
        return verdictOn(stuck.get().memberId(), nowNanos, peers);
    }

    private Verdict verdictOn(long stuckId, long nowNanos, List<PeerProgress> peers) {
        boolean hasTransferee =
                peers.stream().anyMatch(peer -> peer.votes() && peer.reachable() && !isStuck(peer, nowNanos));
        return hasTransferee && nowNanos - healthyNanos <= timeoutNanos
                ? new Verdict.HandOver(stuckId)
                : new Verdict.Stop(stuckId);
    }

    private Map<Long, Long> lacking(long nowNanos, long lastLogIndex, List<PeerProgress> peers) {
        return peers.stream()
                .filter(peer -> peer.matchedIndex() < lastLogIndex)
                .collect(Collectors.toMap(
                        PeerProgress::memberId, peer -> lackingSinceNanos.getOrDefault(peer.memberId(), nowNanos)));
    }

    boolean isStuck(PeerProgress peer, long nowNanos) {
        Long lacksSinceNanos = lackingSinceNanos.get(peer.memberId());
        return lacksSinceNanos != null
                && peer.reachable()
                && nowNanos - lacksSinceNanos > timeoutNanos
                && nowNanos - peer.lastActivityNanos() > timeoutNanos;
    }
}
