package io.lockstep.node.raft.leadership;

import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.leadership.InboundSilenceRule.Reachability;
import io.lockstep.node.raft.leadership.Observation.Health;
import io.lockstep.node.raft.leadership.Observation.Peer;
import io.lockstep.node.raft.leadership.Observation.Role;
import io.lockstep.node.raft.leadership.ReplicationWatchdog.PeerProgress;
import io.lockstep.node.raft.leadership.StallRules.Verdict;
import io.lockstep.node.raft.leadership.StallRules.Voters;
import io.lockstep.node.raft.leadership.StallRules.Work;
import io.lockstep.node.raft.timing.ProgressMonitor.Level;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this member gives up leadership, and to which voter. Every leadership transfer is decided here.
 *
 * <p><b>Rule.</b> The policy checks each {@link Reason} in order of precedence. It starts a transfer for the first
 * reason that applies, whose retry delay has passed, and for which there is a target. Only one transfer is in flight at
 * a time. If the reason is a problem that the policy has detected on this member, the target is the
 * {@link Fitness most suitable} voter among those that have just reported being healthy. If there is no such voter, the
 * policy starts no transfer.
 *
 * <p>A transfer can fail. JRaft also refuses a transfer while a configuration entry is waiting to be applied, which is
 * the case after each election. A stalled member (see {@link StallRules}) therefore can't rely on a transfer alone. If
 * its peers are able to elect a leader without it, it also <i>abstains</i>: it stops asking for votes. One election
 * timeout later it <i>falls silent</i>: it stops sending entries and heartbeats, which makes the other members elect a
 * new leader.
 *
 * <p>An unreachable member asks for no votes either, for as long as another voter could win without it. Its own
 * connections work, so it could otherwise win back the leadership that it has just transferred.
 *
 * <p>This class has no clock, threads or I/O. {@link LeadershipDriver} calls it, and {@code LeadershipSimulationTest}
 * tests it under combinations of two faults.
 */
final class LeadershipPolicy {
    /** Why leadership moves, in order of precedence. */
    enum Reason {
        /**
         * Requested because this member is stopping. Any reachable voter is an acceptable target, provided that a
         * majority can still elect it.
         */
        STOP(0),
        /** Requested because this member is being removed. */
        REMOVAL(0),
        /**
         * This member's work is overdue ({@link StallRules}), or its links lose large packets ({@link PacketLossRule}).
         */
        STALL(3),
        /**
         * This member's state is damaged. The member still votes and serves the data that it can read, but no other
         * member could catch up from its snapshot.
         */
        DAMAGE(3),
        /** Requested by an operator, who has named the target. The target need not be healthy. */
        OPERATOR(0),
        /**
         * Too few voters can call this member ({@link InboundSilenceRule}). They can't ask for its vote either, so the
         * target must be able to win without it.
         */
        UNREACHABLE(3),
        /** JRaft sends nothing to a peer that lacks entries ({@link ReplicationWatchdog}). */
        LOST_REPLICATOR(3),
        /** This member's work makes progress, but repeatedly takes too long ({@link StallRules}). */
        LAGGING(3),
        /** Requested because the measured latencies show that a certain voter would commit much faster. */
        SLOW(30);

        /**
         * How many election timeouts must have passed since the last transfer, whatever its reason was. Retries are
         * limited because a failed transfer blocks writes for one election timeout.
         */
        private final int retryTimeouts;

        Reason(int retryTimeouts) {
            this.retryTimeouts = retryTimeouts;
        }
    }

    record Transfer(long target, Reason reason) {}

    /**
     * @param health what this member reports to the others
     * @param asksHealth whether the next observations need the others' reports
     * @param asksForCallbacks whether the next observations need a call from each other voter
     * @param delaysExpiries whether renewals may be failing to arrive, for a cause that a transfer will soon remove
     * @param newLosses the members whose links are newly known to lose large packets
     * @param probedLinks the members whose links should be tested with large packets
     */
    record Decision(
            @Nullable Transfer transfer,
            Verdict stall,
            boolean asksForNoVotes,
            boolean fallsSilent,
            ReplicationWatchdog.Verdict replication,
            Health health,
            boolean asksHealth,
            boolean asksForCallbacks,
            boolean delaysExpiries,
            List<Long> newLosses,
            List<Long> probedLinks) {}

    private static final long MIN_REPLICATION_TIMEOUT_NANOS =
            Duration.ofSeconds(10).toNanos();

    /** For this long after a member has died, the other members' reports may still list a link to it. */
    private static final long STALE_LINKS_NANOS = Duration.ofSeconds(7).toNanos();

    private final long timeoutNanos;
    private final PacketLossRule packetLoss;
    private final ReplicationWatchdog watchdog;
    private final InboundSilenceRule inboundSilence = new InboundSilenceRule();

    private Verdict stall = Verdict.HEALTHY;
    /** The last time at which no stall called for a transfer. */
    private long contentNanos;

    private @Nullable Long transferNanos;
    /** For each voter that this member does not reach, since when. */
    private Map<Long, Long> lostAtNanos = Map.of();

    LeadershipPolicy(RaftConfig.Timing timing, long nowNanos) {
        this.timeoutNanos = timing.electionTimeout().toNanos();
        this.packetLoss = new PacketLossRule(timing.deadPeerTimeout());
        this.watchdog = new ReplicationWatchdog(Math.max(MIN_REPLICATION_TIMEOUT_NANOS, 5 * timeoutNanos));
        this.contentNanos = nowNanos;
    }

    Decision tick(Observation seen, long nowNanos) {
        Observation.Self self = seen.self();
        boolean leads = self.role() != Role.FOLLOWS;
        packetLoss.tick(leads, self.term(), nowNanos);
        List<Long> newLosses = seen.lossyLinks().stream()
                .filter(id -> packetLoss.onLoss(id, nowNanos))
                .toList();
        List<Peer> voters = seen.otherVoters();
        Map<Work, Level> levels = levels(seen, voters);
        int electors = countElectors(voters, nowNanos);
        stall = StallRules.judge(stall, levels, new Voters(seen.voters(), electors));
        if (stall.abstains() && levels.get(Work.REPLICATION) == Level.OVERDUE) {
            packetLoss.onYield(nowNanos);
        }
        contentNanos = stall.handsOver() ? contentNanos : nowNanos;
        List<PeerProgress> followers =
                leads ? seen.peers().stream().map(Peer::progress).toList() : List.of();
        ReplicationWatchdog.Verdict replication = watchdog.check(nowNanos, leads, self.lastIndex(), followers);

        Reachability inbound = inboundSilence.tick(seen, nowNanos);
        boolean isUnreachable = inbound == Reachability.UNREACHABLE;
        boolean isSuspect = isUnreachable || inbound == Reachability.SUSPECT;
        boolean hasSuccessor = isSuspect
                && 2 * electors > seen.voters()
                && target(Reason.UNREACHABLE, seen, nowNanos).isPresent();

        Set<Reason> reasons = reasons(seen, replication, isUnreachable && hasSuccessor);
        Health working = self.isDamaged() ? Health.DAMAGED : Health.HEALTHY;
        Health health =
                !isUnreachable && levels.values().stream().allMatch(Level.HEALTHY::equals) ? working : Health.UNFIT;
        return new Decision(
                self.role() == Role.LEADS ? startTransfer(reasons, seen, nowNanos) : null,
                stall,
                stall.abstains() || packetLoss.hasJustYielded(nowNanos) || reasons.contains(Reason.UNREACHABLE),
                stall.abstains() && nowNanos - contentNanos > timeoutNanos,
                replication,
                health,
                health != Health.HEALTHY || !reasons.isEmpty() || isSuspect,
                inbound != Reachability.REACHABLE,
                hasSuccessor,
                newLosses,
                leads ? packetLoss.toProbe(voters.stream().map(Peer::id).toList()) : List.of());
    }

    /**
     * Counts the other voters that could elect a new leader. A voter that this member can't reach is unable to report
     * its health. Such a voter is still counted if a healthy voter reports a link to it, but only once enough time has
     * passed that the report can't date from before a crash of the unreachable voter.
     */
    private int countElectors(List<Peer> voters, long nowNanos) {
        Map<Long, Long> stillLost = new HashMap<>();
        int count = 0;
        for (Peer voter : voters) {
            long lostNanos = lostAtNanos.getOrDefault(voter.id(), nowNanos);
            if (!voter.progress().reachable()) {
                stillLost.put(voter.id(), lostNanos);
            }
            boolean isReachedByOthers = nowNanos - lostNanos > STALE_LINKS_NANOS
                    && voters.stream()
                            .anyMatch(
                                    other -> other.isHealthy() && other.links().contains(voter.id()));
            count += voter.health() != Health.UNFIT || isReachedByOthers ? 1 : 0;
        }
        lostAtNanos = stillLost;
        return count;
    }

    private Map<Work, Level> levels(Observation seen, List<Peer> otherVoters) {
        List<Long> voters = otherVoters.stream().map(Peer::id).toList();
        Map<Work, Level> levels = new EnumMap<>(Work.class);
        levels.putAll(seen.self().levels());
        levels.put(Work.REPLICATION, packetLoss.blocksCommits(voters, seen::reaches) ? Level.OVERDUE : Level.HEALTHY);
        return levels;
    }

    private Set<Reason> reasons(Observation seen, ReplicationWatchdog.Verdict replication, boolean isUnreachable) {
        Set<Reason> reasons = EnumSet.noneOf(Reason.class);
        reasons.addAll(seen.wishes().keySet());
        if (stall.handsOver()) {
            reasons.add(stall.isStalled() ? Reason.STALL : Reason.LAGGING);
        }
        if (seen.self().isDamaged()) {
            reasons.add(Reason.DAMAGE);
        }
        if (isUnreachable) {
            reasons.add(Reason.UNREACHABLE);
        }
        if (replication instanceof ReplicationWatchdog.Verdict.HandOver) {
            reasons.add(Reason.LOST_REPLICATOR);
        }
        return reasons;
    }

    private @Nullable Transfer startTransfer(Set<Reason> reasons, Observation seen, long nowNanos) {
        for (Reason reason : reasons) {
            boolean isDue = transferNanos == null || nowNanos - transferNanos >= reason.retryTimeouts * timeoutNanos;
            Optional<Long> target = isDue ? target(reason, seen, nowNanos) : Optional.empty();
            if (target.isPresent()) {
                transferNanos = nowNanos;
                return new Transfer(target.get(), reason);
            }
        }
        return null;
    }

    private Optional<Long> target(Reason reason, Observation seen, long nowNanos) {
        long wished = seen.wishes().getOrDefault(reason, 0L);
        Predicate<Peer> isFit = peer -> peer.isHealthy() && !watchdog.isStuck(peer.progress(), nowNanos);
        return switch (reason) {
            case REMOVAL, OPERATOR -> Optional.of(wished);
            case STOP -> fittest(seen, peer -> seen.reachesMajority());
            case STALL, DAMAGE, LOST_REPLICATOR, LAGGING -> fittest(seen, isFit);
            case UNREACHABLE -> fittest(seen, isFit.and(peer -> peer.calls().reachMajority()));
            case SLOW -> fittest(seen, isFit.and(peer -> peer.id() == wished));
        };
    }

    private static Optional<Long> fittest(Observation seen, Predicate<Peer> isEligible) {
        Stream<Peer> reachable =
                seen.otherVoters().stream().filter(peer -> peer.progress().reachable());
        return reachable
                .filter(isEligible)
                .max(Comparator.comparing(Peer::fitness, Fitness.ORDER))
                .map(Peer::id);
    }
}
