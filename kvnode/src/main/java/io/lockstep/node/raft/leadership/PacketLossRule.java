package io.lockstep.node.raft.leadership;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this leader is unable to replicate to a majority because its links lose large packets.
 *
 * <p><b>Problem.</b> If a link has a wrong MTU, heartbeats still arrive, but a single large entry blocks all later
 * entries. Because the followers receive heartbeats, they would never elect another leader.
 *
 * <p><b>Rule.</b> A link is considered to lose large packets if a new connection completes its handshake, and then
 * becomes permanently silent at its first large request. Other faults look different: a peer with a slow disk still
 * responds to pings, a peer behind a low-bandwidth link still acknowledges data, and a frozen peer completes no
 * handshake. An older connection may simply have been dropped by a firewall, so its silence counts as evidence only if
 * it happens a second time.
 *
 * <p>A large write that enters through a follower is lost before it becomes an entry, so it tests only that follower's
 * link. While any loss is known, the leader therefore probes its other links. If they lose large packets too, the fault
 * is its own.
 *
 * <p>A detected loss is remembered for long enough that the other members can elect a new leader, and it is held
 * against this member only in the term in which it led. If the others can't elect a leader, this member therefore takes
 * part again when the loss expires. If they have begun a new term, this member asks for no votes for the same length of
 * time once more. Otherwise two members with such links could pass leadership back and forth, because they have the
 * longest logs.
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

    /** Returns the voters whose links a leader should test with large packets. */
    List<Long> toProbe(List<Long> otherVoters) {
        return lostAtNanos.isEmpty()
                ? List.of()
                : otherVoters.stream()
                        .filter(voter -> !lostAtNanos.containsKey(voter))
                        .toList();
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
