package io.lockstep.node.raft.leadership;

import static io.lockstep.node.raft.leadership.SimulatedCluster.MILLI;

import io.lockstep.node.raft.leadership.LeadershipPolicy.Decision;
import io.lockstep.node.raft.leadership.LeadershipPolicy.Reason;
import io.lockstep.node.raft.leadership.LeadershipPolicy.Transfer;
import io.lockstep.node.raft.leadership.Observation.Health;
import io.lockstep.node.raft.leadership.Observation.Peer;
import io.lockstep.node.raft.leadership.ReplicationWatchdog.PeerProgress;
import io.lockstep.node.raft.leadership.SimulatedCluster.Channel;
import io.lockstep.node.raft.leadership.SimulatedFault.Kind;
import io.lockstep.node.raft.leadership.StallRules.Work;
import io.lockstep.node.raft.timing.ProgressMonitor;
import io.lockstep.node.raft.timing.ProgressMonitor.Level;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Stands in for {@link LeadershipDriver}, and runs the real policy. */
final class SimulatedDriver {
    boolean abstains;
    boolean asksForNoVotes;
    boolean fallsSilent;
    boolean delaysExpiries;
    /** The last term in which this member has led and applied an entry. Until then, JRaft refuses a transfer. */
    long appliedTerm;
    /** Set if the policy has chosen a target that had long known of its own stall. */
    boolean choseStalledTarget;

    private final SimulatedCluster cluster;
    private final SimulatedMember self;
    private final SimulatedRaft raft;
    private final LeadershipPolicy policy = new LeadershipPolicy(SimulatedMember.TIMING, 0);
    private final ProgressMonitor log = monitor(Work.LOG);
    private final ProgressMonitor apply = monitor(Work.APPLY);
    private final Map<Work, Level> levels = new EnumMap<>(Work.class);
    private final Map<Reason, Long> wishes = new EnumMap<>(Reason.class);
    /** Each peer's last report, and when this member had asked for it. */
    private final Health[] reports;

    private final long[] askedAt;

    private final long[] calledAt;
    private final boolean[] reachesMajority;
    private final long[] reachedAt;
    private final boolean[] canLead;
    private final List<Set<Long>> links;
    private Health health = Health.HEALTHY;
    private long asksSince;
    private long stopsAt = Long.MAX_VALUE;
    private int ticks;

    SimulatedDriver(SimulatedCluster cluster, SimulatedMember self, SimulatedRaft raft) {
        this.cluster = cluster;
        this.self = self;
        this.raft = raft;
        this.reports = new Health[cluster.voters + 2];
        this.askedAt = new long[cluster.voters + 2];
        this.calledAt = new long[cluster.voters + 2];
        this.reachesMajority = new boolean[cluster.voters + 2];
        this.reachedAt = new long[cluster.voters + 2];
        this.canLead = new boolean[cluster.voters + 2];
        this.links = new ArrayList<>(Collections.nCopies(cluster.voters + 2, Set.of()));
        Arrays.fill(askedAt, -SimulatedFault.NEVER);
    }

    private static ProgressMonitor monitor(Work work) {
        return new ProgressMonitor(work.timeoutMillis(SimulatedMember.TIMING.electionTimeout()));
    }

    void onFault(SimulatedFault fault) {
        if (fault.kind() == Kind.STOP) {
            stopsAt = cluster.now + (raft.leads() ? self.timeouts.successorNanos() / MILLI : 0);
            wishes.put(Reason.STOP, 0L);
        } else if (fault.kind() == Kind.OPERATOR && fault.other() <= cluster.voters) {
            wishes.put(Reason.OPERATOR, (long) fault.other());
        } else if (fault.kind() == Kind.SLOW) {
            wishes.put(Reason.SLOW, (long) fault.other());
        }
        decide();
    }

    void tick() {
        self.after(ProgressMonitor.TICK_MILLIS, this::tick);
        ticks++;
        levels.put(Work.LOG, log.tick(stepCounter(Kind.HUNG_DISK), false));
        levels.put(Work.APPLY, apply.tick(stepCounter(Kind.STUCK_APPLY), false));
        if (ticks % 10 == 1) {
            for (int voter : self.otherVoterIds) {
                canLead[voter] =
                        cluster.isConnected(self.id, voter) && cluster.member(voter).driver.health == Health.HEALTHY;
                links.set(voter, linksOf(voter));
            }
        }
        decide();
    }

    /** A member keeps reporting a link for some rounds after its loss. */
    private Set<Long> linksOf(int voter) {
        Set<Long> reached = new HashSet<>();
        for (int other : cluster.member(voter).otherVoterIds) {
            if (cluster.isConnected(voter, other)) {
                cluster.member(voter).driver.reachedAt[other] = cluster.now;
            }
            if (cluster.now - cluster.member(voter).driver.reachedAt[other] <= 4_000) {
                reached.add((long) other);
            }
        }
        return reached;
    }

    /** An odd counter stands for a step in progress. */
    private long stepCounter(Kind hang) {
        return cluster.has(hang, self.id) ? 1 : 2L * ticks;
    }

    private void decide() {
        Decision decision = policy.tick(observe(), cluster.nanos());
        wishes.remove(Reason.OPERATOR);
        if (decision.stall().abstains() != abstains) {
            cluster.note(self.id, abstains ? "takes part again" : "abstains");
        }
        abstains = decision.stall().abstains();
        asksForNoVotes = decision.asksForNoVotes();
        fallsSilent = decision.fallsSilent();
        delaysExpiries = decision.delaysExpiries();
        health = decision.health();
        asksSince = decision.asksHealth() ? asksSince : cluster.now + 1;
        if (decision.asksHealth()) {
            Arrays.stream(self.otherVoterIds).forEach(this::askHealth);
        }
        if (decision.asksForCallbacks()) {
            Arrays.stream(self.otherVoterIds).forEach(this::askForCallback);
        }
        Transfer transfer = decision.transfer();
        if (transfer != null && appliedTerm == raft.term) {
            start(transfer);
        }
        boolean knowsSuccessor = stopsAt != Long.MAX_VALUE && raft.leaderId != 0 && !raft.leads();
        if (cluster.now >= stopsAt
                || knowsSuccessor
                || decision.replication() instanceof ReplicationWatchdog.Verdict.Stop) {
            self.end();
        }
    }

    private void start(Transfer transfer) {
        cluster.note(self.id, "transfers to " + transfer.target() + " for " + transfer.reason());
        boolean isFree = transfer.reason() != Reason.STOP && transfer.reason() != Reason.OPERATOR;
        choseStalledTarget |=
                isFree && cluster.member(transfer.target()).driver.levels.containsValue(Level.HUNG);
        choseStalledTarget |= isFree
                && cluster.member(transfer.target()).driver.abstains
                && !cluster.has(Kind.PAUSE, (int) transfer.target());
        wishes.remove(Reason.SLOW); // the rule then leaves leadership alone for minutes
        raft.transferTo((int) transfer.target());
    }

    private void askHealth(int voter) {
        long sentAt = cluster.now;
        cluster.send(self.id, voter, Channel.CONTROL, () -> {
            Health response = cluster.member(voter).driver.health;
            cluster.respond(voter, self.id, Channel.CONTROL, () -> {
                reports[voter] = response;
                askedAt[voter] = sentAt;
            });
        });
    }

    private void askForCallback(int voter) {
        cluster.send(self.id, voter, Channel.CONTROL, () -> {
            long reached = Arrays.stream(cluster.member(voter).otherVoterIds)
                    .filter(other -> other != self.id && cluster.isConnected(voter, other))
                    .count();
            cluster.send(voter, self.id, Channel.CONTROL, () -> onCall(voter));
            cluster.respond(
                    voter, self.id, Channel.CONTROL, () -> reachesMajority[voter] = 2 * (reached + 1) > cluster.voters);
        });
    }

    void onCall(int from) {
        calledAt[from] = cluster.now;
    }

    private Observation observe() {
        List<Peer> peers = new ArrayList<>();
        Set<Long> lossyLinks = new HashSet<>();
        for (int id = 1; id <= cluster.voters + 1; id++) {
            if (id != self.id) {
                peers.add(peer(id));
            }
            // Each new connection dies of its first large request after the timeout of a silent one.
            if (id != self.id && ticks % 20 == 0 && (raft.leads() || raft.leaderId == id) && losesPackets(id)) {
                lossyLinks.add((long) id);
            }
        }
        boolean isDamaged = cluster.has(Kind.DAMAGE, self.id);
        var own = new Observation.Self(
                raft.role(),
                raft.term,
                self.id <= cluster.voters,
                raft.position,
                isDamaged,
                levels,
                self.timeouts.callbackNanos());
        return new Observation(own, peers, lossyLinks, wishes);
    }

    private boolean losesPackets(int peer) {
        long before = cluster.now - 2_000;
        return cluster.isConnected(self.id, peer)
                && (cluster.has(Kind.WRONG_MTU, self.id) || cluster.has(Kind.WRONG_MTU, peer))
                && (cluster.had(Kind.WRONG_MTU, self.id, before) || cluster.had(Kind.WRONG_MTU, peer, before));
    }

    private Peer peer(int id) {
        long matched = raft.matched[id];
        var progress = new PeerProgress(
                id, id <= cluster.voters, cluster.isConnected(self.id, id), matched, raft.entriesSentAt[id] * MILLI);
        boolean keepsUp = raft.position - matched <= 3 && self.answers(id);
        var fitness = new Fitness(keepsUp, canLead[id], !self.reportsShortage(id), 60, matched);
        boolean hasReported = askedAt[id] >= Math.max(asksSince, cluster.now - 2_000);
        var calls = new Observation.Calls((cluster.now - calledAt[id]) * MILLI, reachesMajority[id]);
        return new Peer(progress, fitness, hasReported ? reports[id] : Health.UNFIT, links.get(id), calls);
    }
}
