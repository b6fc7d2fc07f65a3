package io.lockstep.node.raft.jraft;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.log.GuardedStorageFactory;
import io.lockstep.node.raft.timing.StepTracker;
import io.lockstep.node.raft.transport.PeerIds;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Injects Raft requests into this member's own JRaft node, as if a peer had sent them. This triggers actions for which
 * JRaft has no public method: starting the first election at once, and advancing the commit index.
 */
public final class SelfAddressedRaftRequests {
    private static final Logger LOG = LoggerFactory.getLogger(SelfAddressedRaftRequests.class);

    private final RaftConfig config;
    private final NodeImpl jraft;
    private final PeerId self;
    private final LongSupplier term;
    private final StepTracker voteWrites;

    SelfAddressedRaftRequests(RaftConfig config, NodeImpl jraft, GuardedStorageFactory storages) {
        this.config = config;
        this.jraft = jraft;
        this.self = PeerIds.of(config.me().address());
        this.term = storages::term;
        this.voteWrites = storages.voteWrites();
    }

    /** Starts an election at once, unless there has been one since the cluster was bootstrapped. */
    public void campaignFirst() {
        RpcRequests.TimeoutNowRequest request = RpcRequests.TimeoutNowRequest.newBuilder()
                .setGroupId(config.groupId())
                .setServerId(self.toString())
                .setPeerId(self.toString())
                .setTerm(0)
                .build();
        jraft.handleTimeoutNowRequest(request, new RpcRequestClosure(new NoResponse()));
    }

    /**
     * Notifies JRaft that an entry of a term is committed, as a heartbeat of that term's leader would.
     *
     * @return false if the entry is not here yet, or if no leader of that term is known: try again when entries have
     *     arrived
     */
    public boolean learnCommitted(long leaderTerm, long index) {
        if (StepTracker.isBusy(voteWrites.stepCounter())) {
            return false; // JRaft holds its lock meanwhile, and the caller may be an event loop of the client port
        }
        try {
            // Drop an outdated notification: JRaft would treat it as a heartbeat from a leader that may have been
            // replaced.
            if (term.getAsLong() > leaderTerm || jraft.getLastCommittedIndex() >= index) {
                return true;
            }
            // The leader is read after the term, so it leads in that term or a newer one. In a newer term, JRaft
            // refuses the request.
            PeerId leader = term.getAsLong() == leaderTerm ? jraft.getLeaderId() : null;
            if (leader == null || jraft.getLastLogIndex() < index) {
                return false;
            }
            RpcRequests.AppendEntriesRequest request = RpcRequests.AppendEntriesRequest.newBuilder()
                    .setGroupId(config.groupId())
                    .setServerId(leader.toString())
                    .setPeerId(self.toString())
                    .setTerm(leaderTerm)
                    .setPrevLogTerm(leaderTerm)
                    .setPrevLogIndex(index)
                    .setCommittedIndex(index)
                    .build();
            return jraft.handleAppendEntriesRequest(request, new RpcRequestClosure(new NoResponse()))
                            instanceof RpcRequests.AppendEntriesResponse response
                    && response.getSuccess();
        } catch (RuntimeException e) {
            LOG.debug("JRaft did not accept the commit index: it is stopping, or will learn it with the next entry", e);
            return false;
        }
    }

    /** A request context that discards JRaft's response. */
    private static final class NoResponse implements RpcContext {
        @Override
        public void sendResponse(Object response) {
            // No peer is waiting for this response.
        }

        @Override
        public @Nullable Connection getConnection() {
            return null;
        }

        @Override
        public String getRemoteAddress() {
            return "";
        }
    }
}
