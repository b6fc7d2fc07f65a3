package io.lockstep.node.raft.leadership;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether links that lose large packets keep this leader from a majority.
 *
 * <p><b>Problem.</b> With a wrong MTU, heartbeats pass, but one large entry blocks all later ones. Nobody would elect another leader.
 *
 * <p><b>Rule.</b> A link has lost large packets if a new connection completed its handshake, and then fell silent for good at its first
 * large request. A slow disk still answers pings, a thin link acknowledges data, and a frozen peer completes no handshake. A
 * connection that a firewall has forgotten is not new, so an older one counts only the second time.
 *
 * <p>A loss counts for long enough to elect another leader, and the verdict ends with the term. So if the others can't elect one, this
 * member takes part again. If they have begun a new term, it asks for no votes for as long again as a loss counts. Otherwise two such members
 * could pass leadership back and forth, because their logs are the longest.
 *
 * <p>This class has no clock or I/O.
 */
final class PacketLossRule {
    private final long lifetimeNanos;
    private final Map<Long, Long> lostAtNanos = new HashMap<>();
    private long ledTerm = -1;
    private long term;
    private @Nullable Long yieldedNanos;

    PacketLossRule(Duration deadPeerTimeout) {
        this.lifetimeNanos = 3 * deadPeerTimeout.toNanos();
    }

    /** Returns false if that link was already known to lose packets. */
    boolean onLoss(long memberId, long nowNanos) {
        return lostAtNanos.put(memberId, nowNanos) == null;
    }

    void tick(boolean leads, long durableTerm, long nowNanos) {
        lostAtNanos.values().removeIf(atNanos -> nowNanos - atNanos > lifetimeNanos);
        ledTerm = leads ? durableTerm : ledTerm;
        term = durableTerm;
    }

    void onYield(long nowNanos) {
        yieldedNanos = nowNanos;
    }

    boolean hasJustYielded(long nowNanos) {
        return term != ledTerm && yieldedNanos != null && nowNanos - yieldedNanos <= lifetimeNanos;
    }

    boolean blocksCommits(List<Long> otherVoters, LongPredicate isConnected) {
        if (term != ledTerm || otherVoters.stream().noneMatch(lostAtNanos::containsKey)) {
            return false;
        }
        long reached = otherVoters.stream()
                .filter(voter -> !lostAtNanos.containsKey(voter) && isConnected.test(voter))
                .count();
        return 2 * (reached + 1) <= otherVoters.size() + 1;
    }
}
