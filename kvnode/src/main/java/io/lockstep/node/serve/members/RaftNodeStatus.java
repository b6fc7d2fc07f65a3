package io.lockstep.node.serve.members;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmType;
import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.raft.RaftStatus;
import io.lockstep.node.raft.group.RaftGroup;
import io.lockstep.node.raft.latency.SlowPart;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.proto.site.SiteRecord;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Supplies the client port with the status of the Raft group and the replicated state. */
public final class RaftNodeStatus implements NodeStatus {
    /** The parts that record changes of the leader and of the member list. */
    public record Observers(LeaderChangeNotifier leadership, RaftGroupHandle groupHandle) {}

    private final RaftGroup group;
    private final ReplicatedState state;
    private final LeaderChangeNotifier leadership;
    private final RaftGroupHandle groupHandle;
    private final AlarmMember damaged;
    private final Future<?> caughtUp;
    private final EtcdApiVersion etcdVersion;

    /** The highest term ever reported: clients drop a member whose term decreases. Any thread raises it. */
    private final AtomicLong highestTerm = new AtomicLong();

    /** Written and read by the threads that serve clients. */
    private volatile RaftStatus lastStatus;

    public RaftNodeStatus(LocalMember member, Observers observers, Future<?> caughtUp, EtcdApiVersion etcdVersion) {
        this.etcdVersion = etcdVersion;
        this.caughtUp = caughtUp;
        this.group = member.group();
        this.state = member.state();
        this.leadership = observers.leadership();
        this.groupHandle = observers.groupHandle();
        this.damaged = AlarmMember.newBuilder()
                .setMemberID(member.id())
                .setAlarm(AlarmType.CORRUPT)
                .build();
        this.lastStatus = group.status();
    }

    @Override
    public long term() {
        long term = Math.max(group.term(), state.appliedTerm());
        long highest = highestTerm.get();
        return term <= highest ? highest : highestTerm.accumulateAndGet(term, Math::max);
    }

    @Override
    public long leaderId() {
        return group.leadership().leaderId();
    }

    @Override
    public boolean hearsLeader() {
        return group.heardLeadership().isKnown();
    }

    @Override
    public long raftIndex() {
        return raft().lastLogIndex();
    }

    @Override
    public long committedIndex() {
        return raft().committedIndex();
    }

    @Override
    public long appliedIndex() {
        return raft().appliedIndex();
    }

    /**
     * Returns Raft's status. While the disk hangs, it returns the last known status instead of waiting for JRaft's
     * lock, because probes must still be answered.
     */
    private RaftStatus raft() {
        boolean mayWait = !stall().isEmpty() || group.membership().isLockedByDisk();
        RaftStatus status = mayWait ? lastStatus : group.status();
        lastStatus = status;
        return status;
    }

    @Override
    public String stall() {
        return leadership.stall();
    }

    @Override
    public List<String> slowMembers() {
        return SlowPart.lines(group.latencies().slowParts());
    }

    @Override
    public boolean isLearner() {
        return groupHandle.isLearner();
    }

    @Override
    public boolean isCatchingUp() {
        return !caughtUp.isDone();
    }

    @Override
    public SiteRecord site() {
        return state.site();
    }

    @Override
    public long authRevision() {
        return state.authRevision();
    }

    @Override
    public ClusterFeatureLevel level() {
        return state.level();
    }

    @Override
    public EtcdApiVersion etcdVersion() {
        return etcdVersion;
    }

    @Override
    public long leaderChanges() {
        return leadership.leaderChanges();
    }

    @Override
    public long dbSizeBytes() {
        return state.sizes().totalBytes();
    }

    @Override
    public long dbSizeInUseBytes() {
        return state.sizes().inUseBytes();
    }

    @Override
    public List<AlarmMember> alarms() {
        List<AlarmMember> raised = state.alarms();
        return state.isDamaged() && !raised.contains(damaged)
                ? Stream.concat(raised.stream(), Stream.of(damaged)).toList()
                : raised;
    }

    @Override
    public List<AlarmMember> raisedAlarms() {
        return state.alarms();
    }
}
