package io.lockstep.node.raft.leadership;

import static io.lockstep.node.raft.leadership.SimulatedCluster.MILLI;

import io.lockstep.node.raft.leadership.Observation.Role;
import io.lockstep.node.raft.leadership.SimulatedCluster.Channel;
import io.lockstep.node.raft.leadership.SimulatedFault.Kind;
import java.util.Arrays;
import java.util.BitSet;

/** A model of JRaft's elections, transfers and replication. A log is only the position of its last entry, and grows ten times a second. */
final class SimulatedRaft {
    private static final long ENTRIES_PER_TERM = 1_000_000;

    private enum State {
        FOLLOWER,
        CANDIDATE,
        LEADER,
        TRANSFERRING
    }

    long term;
    int leaderId;
    /** The term and the index of the last entry, in one number that orders logs as Raft does. */
    long position;

    long transferBeganAt;
    /** The peer to which this leader sends no more entries, or 0. */
    int lostReplicator;

    final long[] matched;
    final long[] entriesSentAt;

    private final SimulatedCluster cluster;
    private final SimulatedMember self;
    private final int id;
    /** For each peer, when the newest request that it has answered was sent. */
    private final long[] answeredAt;

    private final BitSet preVotes = new BitSet();
    private final BitSet votes = new BitSet();
    private State state = State.FOLLOWER;
    private int votedFor;
    private int leaderlessTerms;
    private long leaderSeenAt;
    private long committed;
    private long checkedAt;
    private int transferee;
    private long transferEndsAt;
    private int timerNumber;

    SimulatedRaft(SimulatedCluster cluster, SimulatedMember self, int id) {
        this.cluster = cluster;
        this.self = self;
        this.id = id;
        this.matched = new long[cluster.voters + 2];
        this.entriesSentAt = new long[cluster.voters + 2];
        this.answeredAt = new long[cluster.voters + 2];
    }

    boolean leads() {
        return role() != Role.FOLLOWS;
    }

    Role role() {
        return switch (state) {
            case LEADER -> Role.LEADS;
            case TRANSFERRING -> Role.TRANSFERS;
            case FOLLOWER, CANDIDATE -> Role.FOLLOWS;
        };
    }

    private void restartTimer() {
        int number = ++timerNumber;
        int millis = self.timeouts.electionMillis(Math.max(0, leaderlessTerms - 1), 0) + cluster.random.nextInt(300);
        self.after(millis, () -> {
            if (number == timerNumber && !leads() && id <= cluster.voters) {
                if (state == State.CANDIDATE) {
                    state = State.FOLLOWER;
                    expireLeader();
                }
                restartTimer();
                onElectionTimeout();
            }
        });
    }

    private boolean isLeaderValid() {
        return (cluster.now - leaderSeenAt) * MILLI < self.timeouts.leaderSilenceNanos(self.followedId());
    }

    void expireLeader() {
        leaderSeenAt = state == State.FOLLOWER ? -SimulatedFault.NEVER : leaderSeenAt;
    }

    void onElectionTimeout() {
        if (state == State.FOLLOWER && !isLeaderValid()) {
            leaderId = 0;
            preVotes.clear();
            ask(true);
        }
    }

    void standForElection() {
        if (state == State.FOLLOWER && !cluster.has(Kind.HUNG_DISK, id)) {
            stepDown(term + 1);
            state = State.CANDIDATE;
            votedFor = id;
            votes.clear();
            cluster.note(id, "stands in term " + term);
            ask(false);
        }
    }

    /** Both ends of a vote or a pre-vote wait for their disks. */
    private void ask(boolean isPreVote) {
        long ownTerm = term;
        long ownPosition = position;
        for (int voter : self.otherVoterIds) {
            SimulatedMember peer = cluster.member(voter);
            if (!self.asksForNoVotes() && !cluster.has(Kind.HUNG_DISK, id)) {
                cluster.send(id, voter, Channel.CONTROL, () -> {
                    peer.onVoteRequest(id);
                    if (!cluster.has(Kind.HUNG_DISK, voter)) {
                        boolean granted = isPreVote
                                ? peer.raft.grantsPreVote(id, ownTerm, ownPosition)
                                : peer.raft.grantsVote(id, ownTerm, ownPosition);
                        long itsTerm = peer.raft.term;
                        cluster.respond(voter, id, Channel.CONTROL, () -> {
                            if (isCurrent(ownTerm, itsTerm) && granted) {
                                onGrant(voter, isPreVote);
                            }
                        });
                    }
                });
            }
        }
    }

    private boolean grantsPreVote(int candidate, long itsTerm, long itsPosition) {
        self.expireLostLeader();
        return (leaderId == 0 || !isLeaderValid())
                && itsTerm + 1 >= term
                && itsPosition >= position
                && state != State.LEADER
                && self.grantsPreVote(candidate, itsPosition == position);
    }

    private boolean grantsVote(int candidate, long itsTerm, long itsPosition) {
        if (itsTerm > term) {
            stepDown(itsTerm);
        }
        if (itsTerm == term && votedFor == 0 && itsPosition >= position) {
            votedFor = candidate;
        }
        return itsTerm == term && votedFor == candidate;
    }

    private void onGrant(int voter, boolean isPreVote) {
        if (isPreVote && state == State.FOLLOWER && leaderId == 0 && self.countsGrantOf(voter)) {
            preVotes.set(voter);
            if (isMajority(preVotes.cardinality())) {
                standForElection();
            }
        } else if (!isPreVote && state == State.CANDIDATE) {
            votes.set(voter);
            if (isMajority(votes.cardinality())) {
                becomeLeader();
            }
        }
    }

    /** Steps down if a response has a newer term, and returns whether the term of its request still lasts. */
    private boolean isCurrent(long requestTerm, long responseTerm) {
        if (requestTerm == term && responseTerm > term) {
            stepDown(responseTerm);
        }
        return requestTerm == term && responseTerm <= term;
    }

    private void stepDown(long newTerm) {
        if (leads()) {
            cluster.note(id, "steps down");
        }
        state = State.FOLLOWER;
        leaderId = 0;
        leaderSeenAt = cluster.now;
        if (newTerm > term && !cluster.has(Kind.HUNG_DISK, id)) {
            term = newTerm;
            votedFor = 0;
            leaderlessTerms++;
        }
        restartTimer();
    }

    private void becomeLeader() {
        cluster.note(id, "leads in term " + term);
        state = State.LEADER;
        leaderId = id;
        leaderlessTerms = 0;
        lostReplicator = 0;
        position = term * ENTRIES_PER_TERM;
        Arrays.fill(answeredAt, cluster.now);
        replicate(term);
    }

    private void replicate(long ledTerm) {
        if (term != ledTerm || !leads()) {
            return;
        }
        if (cluster.now - checkedAt >= 500) {
            checkedAt = cluster.now;
            if (!hasMajority()) {
                stepDown(term);
                return;
            }
        }
        if (state == State.TRANSFERRING && cluster.now >= transferEndsAt) {
            cluster.note(id, "gives up the transfer");
            state = State.LEADER;
        }
        position += state == State.LEADER ? 1 : 0;
        for (int peer = 1; peer <= cluster.voters + 1 && !self.isSilent(); peer++) {
            if (peer != id) {
                append(peer, Channel.CONTROL);
            }
            if (peer != id && peer != lostReplicator) {
                entriesSentAt[peer] = cluster.now;
                append(peer, Channel.DATA);
            }
        }
        self.after(100, () -> replicate(ledTerm));
    }

    private boolean hasMajority() {
        long allowedNanos = self.timeouts.majoritySilenceNanos();
        return isMajority(Arrays.stream(self.otherVoterIds)
                .filter(voter -> (cluster.now - answeredAt[voter]) * MILLI <= allowedNanos)
                .count());
    }

    /** Sends a heartbeat on the channel of control, and entries on that of data. */
    private void append(int to, Channel channel) {
        long sentTerm = term;
        long sentPosition = position;
        long sentAt = cluster.now;
        SimulatedMember peer = cluster.member(to);
        cluster.send(id, to, channel, () -> {
            peer.onAppend(id, sentTerm, channel);
            boolean isStored = peer.raft.onAppend(id, sentTerm, channel == Channel.DATA ? sentPosition : 0);
            long itsTerm = peer.raft.term;
            cluster.respond(to, id, channel, () -> {
                self.onAppendResponse(to, channel);
                if (isCurrent(sentTerm, itsTerm)
                        && leads()
                        && itsTerm == term
                        && (isStored || channel == Channel.CONTROL)) {
                    answeredAt[to] = Math.max(answeredAt[to], sentAt);
                    onMatch(to, isStored ? sentPosition : 0);
                }
            });
        });
    }

    /** Returns whether entries were stored. */
    private boolean onAppend(int leader, long itsTerm, long itsPosition) {
        if (itsTerm > term || (itsTerm == term && leaderId != leader)) {
            stepDown(itsTerm);
        }
        if (itsTerm != term) {
            return false;
        }
        leaderId = leader;
        leaderSeenAt = cluster.now;
        if (leaderlessTerms > 0) {
            leaderlessTerms = 0;
            restartTimer();
        }
        position = Math.max(position, itsPosition);
        return itsPosition > 0 && !cluster.has(Kind.HUNG_DISK, id);
    }

    private void onMatch(int peer, long itsPosition) {
        matched[peer] = Math.max(matched[peer], itsPosition);
        if (itsPosition > committed
                && isMajority(Arrays.stream(self.otherVoterIds)
                        .filter(voter -> matched[voter] >= itsPosition)
                        .count())) {
            committed = itsPosition;
            boolean isApplied = !cluster.has(Kind.HUNG_DISK, id) && !cluster.has(Kind.STUCK_APPLY, id);
            cluster.committedAt = isApplied && cluster.isCalledByMajority(id) ? cluster.now : cluster.committedAt;
            self.onCommit(isApplied);
        }
        if (state == State.TRANSFERRING && peer == transferee && matched[peer] >= position) {
            transferee = 0;
            sendTimeoutNow(peer);
        }
    }

    /** The target responds with the next term before it writes that term, so even one with a hung disk deposes the leader. */
    private void sendTimeoutNow(int to) {
        long sentTerm = term;
        SimulatedMember target = cluster.member(to);
        cluster.send(id, to, Channel.CONTROL, () -> {
            if (target.asksForNoVotes()) {
                return;
            }
            boolean accepts = target.raft.term == sentTerm && target.raft.state == State.FOLLOWER;
            long itsTerm = target.raft.term + (accepts ? 1 : 0);
            cluster.respond(to, id, Channel.CONTROL, () -> isCurrent(sentTerm, itsTerm));
            if (accepts) {
                target.raft.standForElection();
            }
        });
    }

    void transferTo(int target) {
        state = State.TRANSFERRING;
        transferee = target;
        transferBeganAt = cluster.now;
        transferEndsAt = cluster.now + self.timeouts.leaderSilenceNanos(self.followedId()) / MILLI;
        onMatch(target, 0);
    }

    private boolean isMajority(long others) {
        return 2 * (others + 1) > cluster.voters;
    }
}
