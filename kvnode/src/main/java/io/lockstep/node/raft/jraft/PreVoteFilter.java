package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;

/**
 * The hooks through which JRaft's node consults the failover logic ({@code Failover}) about pre-votes. They are called
 * on the threads that handle pre-votes.
 */
public interface PreVoteFilter extends AutoCloseable {
    /**
     * If the leader is considered lost, makes JRaft treat it as timed out, and returns true. JRaft then asks for
     * pre-votes and grants them. The next message from the leader reverses this.
     */
    boolean expireLostLeader();

    /** Returns whether to grant a pre-vote that JRaft would grant. */
    boolean grants(RequestVoteRequest request);

    boolean countsGrantOf(PeerId voter);

    @Override
    void close();
}
