package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;

/**
 * The hooks through which JRaft's node consults the failover logic ({@code Failover}) about pre-votes. They are called
 * on the threads that handle pre-votes.
 */
public interface PreVoteFilter extends AutoCloseable {
    /** If the leader is lost, makes JRaft ask for pre-votes and grant them, and returns true. The leader's next message undoes that. */
    boolean expireLostLeader();

    /** Returns whether to grant a pre-vote that JRaft would grant. */
    boolean grants(RequestVoteRequest request);

    boolean countsGrantOf(PeerId voter);

    @Override
    void close();
}
