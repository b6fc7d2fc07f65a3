package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.Message;
import io.lockstep.proto.peer.Lane;

/**
 * Decides which of JRaft's messages are dropped or refused while this member is stalled, for example because its disk
 * hangs. The filter keeps a stalled member from becoming or remaining the leader.
 */
public final class StalledMemberFilter {
    /** The watchdog writes this field and the next. The threads that send and receive JRaft's messages read them. */
    private volatile boolean fromElections;

    private volatile boolean fromLeading;

    /**
     * @param fromElections this member asks for no votes, and accepts no transfer of leadership
     * @param fromLeading this member sends no entries and no heartbeats
     */
    public void set(boolean fromElections, boolean fromLeading) {
        this.fromElections = fromElections;
        this.fromLeading = fromLeading;
    }

    boolean withholds(Message request) {
        return request instanceof RpcRequests.AppendEntriesRequest
                ? fromLeading
                : fromElections && request instanceof RpcRequests.RequestVoteRequest;
    }

    /**
     * Whether to acknowledge data that arrives on this lane. A leader that has stopped sending heartbeats must not
     * acknowledge calls, because its followers would mistake that for congestion and delay their election.
     */
    boolean acknowledges(Lane lane) {
        return lane == Lane.APPEND || !fromLeading;
    }

    boolean refuses(Message request) {
        return request instanceof RpcRequests.TimeoutNowRequest && fromElections;
    }
}
