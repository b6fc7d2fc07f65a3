package io.lockstep.node.serve.members;

import io.lockstep.api.AlarmMember;
import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.state.apply.ClusterFeatureLevel;
import io.lockstep.proto.site.SiteRecord;
import java.util.List;

/**
 * The current status of this node and its cluster. Any thread may call. Only the sizes may access the disk. It is an
 * interface so that tests of the client port can put a node into any state, without a Raft group.
 */
public interface NodeStatus {
    /** The Raft term as this node knows it. */
    long term();

    /** The leader's member id; 0 if this node knows of none. */
    long leaderId();

    /** Whether a leader is in contact with this member. A stalled member may hear one, although it reports none. */
    boolean hearsLeader();

    long raftIndex();

    long committedIndex();

    long appliedIndex();

    boolean isLearner();

    /** Whether this member has just started, and takes no calls until it has caught up. Once false, it stays so. */
    boolean isCatchingUp();

    /** Why this member can't do its work, such as a disk that hangs; empty if it can. */
    String stall();

    /** A line for each member whose disk or link is much slower than the others'. */
    List<String> slowMembers();

    /** This cluster's role among the sites; the default instance if it knows no other site. */
    SiteRecord site();

    /** A number that grows with each change of users, roles or permissions; 0 while auth is off. */
    long authRevision();

    /** The feature level that the cluster uses, and the levels that its members support. */
    ClusterFeatureLevel level();

    /** The version of etcd that this member reports. */
    EtcdApiVersion etcdVersion();

    /** The version of etcd that this member reports for its cluster. */
    default EtcdApiVersion clusterVersion() {
        return etcdVersion().series();
    }

    /** How often this node has seen the leader change since it started. */
    long leaderChanges();

    /** Bytes of the state on disk. */
    long dbSizeBytes();

    /** Bytes on disk that hold live data. */
    long dbSizeInUseBytes();

    /** The alarms to report: those that are raised, and CORRUPT for this member if it has found its files damaged. */
    List<AlarmMember> alarms();

    /** The alarms that the cluster has raised, by member id. Only these make a member refuse calls. */
    List<AlarmMember> raisedAlarms();
}
