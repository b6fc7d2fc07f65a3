package io.lockstep.node.raft.leadership;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Notices that replication to a peer has died silently.
 *
 * <p><b>Problem.</b> JRaft can lose a replicator without an error (#1271, #1274). Heartbeats continue, so nobody elects
 * another leader. One follower then falls behind forever, or, if a majority is affected, every write hangs.
 *
 * <p><b>Rule.</b> A peer is stuck if it is reachable and lacks entries, and if for a long time nothing was in flight to
 * it. Then leadership goes to a healthy voter, which starts new replicators. If there is none, or if this member keeps
 * leading and a peer stays stuck, the node stops.
 *
 * <p><b>Why it does no harm.</b> A peer that is merely slow always has entries or a snapshot in flight, and so is never
 * stuck. After a pause of the process the timeouts restart.
 *
 * <p>This class has no clock or I/O: one thread passes in the time and the peers' progress, and gets a verdict.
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
