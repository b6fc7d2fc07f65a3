package io.lockstep.node.serve.members;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.lockstep.api.AlarmType;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.raft.RaftLeadership;
import io.lockstep.node.raft.group.RaftGroup;
import io.lockstep.node.serve.propose.Proposer;
import io.lockstep.node.serve.read.ReadGate;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.apply.MembershipQuorumChecks;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberRecord;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * This node as a member of its cluster: the running parts that most background work needs. Any thread may call, and no
 * method blocks.
 */
public record LocalMember(
        long id, RaftGroup group, ReplicatedState state, Proposer proposer, ReadGate gate, MaintenanceClock clock) {
    /** A member that lacks at most this many entries counts as caught up. */
    private static final long MARGIN_ENTRIES = 1_000;

    public RaftLeadership leadership() {
        return group.leadership();
    }

    /** Whether this node leads its cluster now. */
    public boolean leads() {
        return leadership().self();
    }

    public PeerMessenger messenger() {
        return group.messenger();
    }

    /** Returns the newest view, which the caller closes. */
    public ReadView view() {
        return state.acquireView();
    }

    /** Returns the member list that this node has applied, including members that are joining or leaving. */
    public List<MemberRecord> members() {
        try (ReadView view = view()) {
            return view.members();
        }
    }

    /** Returns the ids of the other members, except those that are leaving. */
    public List<Long> others() {
        return MembershipQuorumChecks.staying(members())
                .map(MemberRecord::getMemberId)
                .filter(other -> other != id)
                .toList();
    }

    /** Whether a member has all entries but the last few. Only the leader knows that of the others. */
    boolean isCaughtUp(long memberId) {
        if (memberId == id) {
            return true;
        }
        long last = group.status().lastLogIndex();
        long matched = group.membership()
                .progress(memberId)
                .map(progress -> progress.matchedIndex())
                .orElse(0L);
        // etcd counts a learner as caught up with nine tenths of the log. That leaves too large a gap if the log is
        // long. But under load, a far member always lacks the many entries of one round trip.
        boolean isClose = last - matched <= MARGIN_ENTRIES || group.membership().keepsUp(memberId);
        return group.membership().reaches(memberId) && matched > 0 && isClose && matched >= last - last / 10;
    }

    /** Whether this alarm is raised for any member. */
    public boolean isRaised(AlarmType type) {
        return state.alarms().stream().anyMatch(alarm -> alarm.getAlarm() == type);
    }

    /** Proposes a command on the cluster's own behalf, without a user. */
    public CompletableFuture<CommandResult> propose(Command.Builder command, long deadlineNanos) {
        return proposer.propose(command.setByCluster(true), deadlineNanos);
    }

    /** Parses a message from another member. */
    public static <M> M parse(Parser<M> parser, ByteString message) {
        try {
            return parser.parseFrom(message);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }
}
