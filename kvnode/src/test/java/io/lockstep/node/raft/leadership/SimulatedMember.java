package io.lockstep.node.raft.leadership;

import static io.lockstep.node.raft.leadership.SimulatedCluster.MILLI;

import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.leadership.FailoverRules.Contact;
import io.lockstep.node.raft.leadership.FailoverRules.Moment;
import io.lockstep.node.raft.leadership.SimulatedCluster.Channel;
import io.lockstep.node.raft.leadership.SimulatedFault.Kind;
import io.lockstep.node.raft.timing.CongestionRule;
import io.lockstep.node.raft.timing.Timeouts;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Stands in for the transport and for {@link Failover}: it feeds the real timeouts and rules around a {@link SimulatedRaft}. */
final class SimulatedMember implements Timeouts.Signals {
    static final RaftConfig.Timing TIMING = new RaftConfig.Timing(Duration.ofMillis(100), Duration.ofSeconds(1));
    private static final long MAX_LOST_MILLIS = 3_000;

    final int id;
    final int[] otherVoterIds;
    final SimulatedRaft raft;
    final SimulatedDriver driver;
    final Timeouts timeouts = new Timeouts(TIMING, this);
    boolean isDown;

    private final SimulatedCluster cluster;
    private final List<Long> otherVoters;
    private final List<CongestionRule> asLeader;
    private final List<CongestionRule> asFollower;
    private final FailoverRules rules;
    private final LeaderSilence silence =
            new LeaderSilence(TIMING.electionTimeout().toNanos(), 0);
    private long heardAt;
    private long heardTerm;
    private int heardId;
    private int turnNumber;

    SimulatedMember(SimulatedCluster cluster, int id) {
        this.cluster = cluster;
        this.id = id;
        this.otherVoterIds = IntStream.rangeClosed(1, cluster.voters)
                .filter(voter -> voter != id)
                .toArray();
        this.otherVoters = Arrays.stream(otherVoterIds).asLongStream().boxed().toList();
        this.asLeader = newRules(cluster.voters + 2);
        this.asFollower = newRules(cluster.voters + 2);
        this.rules = new FailoverRules("n" + id, TIMING.electionTimeout().toNanos());
        this.raft = new SimulatedRaft(cluster, this, id);
        this.driver = new SimulatedDriver(cluster, this, raft);
    }

    private static List<CongestionRule> newRules(int count) {
        return Stream.generate(() -> new CongestionRule(TIMING, 0)).limit(count).toList();
    }

    void start() {
        after(cluster.random.nextInt(100), driver::tick);
        after(cluster.random.nextInt(100), this::forwardWrite);
        after(0, this::checkSilence);
    }

    void after(long millis, Runnable action) {
        cluster.run(id, Channel.TIMER, cluster.now + millis, action);
    }

    void onFault(SimulatedFault fault) {
        if (fault.kind() == Kind.CRASH) {
            end();
        } else if (fault.kind() == Kind.LOST_REPLICATOR) {
            raft.lostReplicator = fault.other();
        } else {
            after(0, () -> driver.onFault(fault));
        }
    }

    /** The process ends, and its port refuses connections. */
    void end() {
        cluster.note(id, "ends");
        isDown = true;
        for (SimulatedMember peer : cluster.members) {
            if (!cluster.isCut(id, peer.id, cluster.now) && !cluster.isBlocked(peer.id, id, cluster.now)) {
                peer.after(cluster.random.nextInt(2, 10), () -> peer.onLost(id));
            }
        }
    }

    boolean asksForNoVotes() {
        return driver.asksForNoVotes;
    }

    boolean isSilent() {
        return driver.fallsSilent;
    }

    void onCommit(boolean isApplied) {
        driver.appliedTerm = isApplied ? raft.term : driver.appliedTerm;
    }

    int followedId() {
        return heardTerm == raft.term ? heardId : 0;
    }

    void onAppend(int from, long term, Channel channel) {
        heardAt = cluster.now;
        if (term > heardTerm) {
            heardTerm = term;
            heardId = from;
        }
        record(asFollower.get(from), channel);
    }

    void onAppendResponse(int from, Channel channel) {
        record(asLeader.get(from), channel);
    }

    private void record(CongestionRule rule, Channel channel) {
        if (channel == Channel.DATA) {
            rule.onData(cluster.nanos());
        } else {
            rule.onHeartbeat(cluster.nanos());
        }
    }

    void onVoteRequest(int from) {
        asFollower.get(from).onLeadershipEnded(cluster.nanos());
    }

    /** Unless the cluster is idle, a follower's clients keep writing, and whoever receives those writes acknowledges their bytes. */
    private void forwardWrite() {
        after(100, this::forwardWrite);
        int to = raft.leaderId;
        if (to == 0 || to == id || cluster.isIdle) {
            return;
        }
        cluster.send(id, to, Channel.DATA, () -> {
            cluster.member(to).driver.onCall(id);
            boolean leads = cluster.member(to).raft.role() == Observation.Role.LEADS;
            if (!cluster.member(to).isSilent()) {
                cluster.respond(to, id, Channel.DATA, () -> {
                    if (!leads) {
                        asFollower.get(to).onLeadershipEnded(cluster.nanos());
                    }
                    asFollower.get(to).onData(cluster.nanos());
                });
            }
        });
    }

    private void checkSilence() {
        int leader = followedId();
        long silentMillis = cluster.now - heardAt;
        boolean isSilent = silence.check(silentMillis * MILLI, timeouts.leaderSilenceNanos(leader), cluster.nanos());
        after((silence.dueNanos() - cluster.nanos()) / MILLI + 1, this::checkSilence);
        if (isSilent && !cluster.has(Kind.SHORT_OF_CPU, id) && !reportsShortage(leader)) {
            onLost(leader);
        }
    }

    private void onLost(int leader) {
        List<String> survivors = IntStream.rangeClosed(1, cluster.voters)
                .filter(voter -> voter != leader)
                .mapToObj(voter -> "n" + voter)
                .toList();
        if (leader != 0 && leader == followedId() && rules.onLeaderLost(survivors, moment())) {
            askIfDue();
        }
    }

    private void askIfDue() {
        boolean asks = rules.takeTurn(moment());
        scheduleTurn();
        if (asks) {
            raft.expireLeader();
            raft.onElectionTimeout();
        }
    }

    private void scheduleTurn() {
        int number = ++turnNumber;
        rules.nextTurnNanos(moment())
                .ifPresent(nanos -> after(Math.max(0, nanos / MILLI - cluster.now), () -> {
                    if (number == turnNumber) {
                        askIfDue();
                    }
                }));
    }

    void expireLostLeader() {
        if (rules.isLeaderLost(moment())) {
            raft.expireLeader();
        }
    }

    boolean grantsPreVote(int candidate, boolean hasEqualLog) {
        boolean grants = rules.grants("n" + candidate, hasEqualLog, moment());
        scheduleTurn();
        return grants;
    }

    boolean countsGrantOf(int voter) {
        return rules.countsGrantOf("n" + voter, moment());
    }

    private Moment moment() {
        return new Moment(new Contact(raft.term, heardAt), cluster.nanos());
    }

    boolean reportsShortage(long peer) {
        return peer != 0
                && cluster.had(Kind.SHORT_OF_CPU, (int) peer, cluster.now - 1_000)
                && cluster.isConnected(id, (int) peer);
    }

    @Override
    public List<Long> otherVoters() {
        return otherVoters;
    }

    /** As in the real measurement, a member forgets two thirds of a pause in each second. */
    @Override
    public long lostNanos(long peerId) {
        double millis = cluster.has(Kind.SHORT_OF_CPU, id) || reportsShortage(peerId) ? MAX_LOST_MILLIS : 0;
        for (SimulatedFault fault : cluster.faults) {
            if (fault.kind() == Kind.PAUSE && fault.member() == id && cluster.now >= fault.untilMillis()) {
                long paused = Math.min(fault.untilMillis() - fault.fromMillis(), MAX_LOST_MILLIS);
                millis = Math.max(millis, paused * Math.exp((fault.untilMillis() - cluster.now) / 1e3));
            }
        }
        return Math.round(millis) * MILLI;
    }

    @Override
    public boolean isCongestedFrom(long leaderId) {
        return asFollower.get((int) leaderId).isCongested(cluster.nanos());
    }

    @Override
    public boolean isCongestedTo(long followerId) {
        return asLeader.get((int) followerId).isCongested(cluster.nanos());
    }

    @Override
    public boolean answers(long followerId) {
        return asLeader.get((int) followerId).hasHeartbeats(cluster.nanos());
    }
}
