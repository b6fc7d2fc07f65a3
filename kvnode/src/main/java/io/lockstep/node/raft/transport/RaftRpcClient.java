package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerMetrics;
import io.lockstep.node.raft.timing.CongestionRule;
import io.lockstep.proto.peer.Lane;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Sends JRaft's requests to peers. This class never waits for a connection, because JRaft holds the node's lock while
 * it sends. If a peer can't be reached, JRaft gets a {@link RemotingException} immediately.
 *
 * <p>The responses to heartbeats and to small requests are handled on a single event loop, because waking another
 * thread costs more than handling them. The responses to large requests are handled on JRaft's own threads. After such
 * a response, JRaft may have to read a large part of the log for a member that is behind, which would block the event
 * loop.
 */
final class RaftRpcClient implements RpcClient {
    /**
     * How many election timeouts a request for a vote or pre-vote may take; JRaft itself allows only one. A voter must
     * sync its disk before it responds, possibly after syncing another vote. Waiting longer does no harm, because JRaft
     * ignores responses from past terms, and pings detect a dead connection.
     */
    private static final int VOTE_TIMEOUTS = 60;

    private @Nullable PeerTransport transport;
    /** Written once by the thread that starts JRaft, read by workers of the transport. */
    private volatile @Nullable ReplicatorGroup replicators;
    /** Written by the thread that stops JRaft, read by all sending threads. */
    private volatile boolean stopped;

    void bind(PeerTransport transport) {
        this.transport = transport;
        transport.onPeerReady(this::revive);
    }

    @Override
    public boolean init(RpcOptions options) {
        return transport != null;
    }

    @Override
    public void shutdown() {
        stopped = true;
    }

    @Override
    public boolean checkConnection(Endpoint endpoint) {
        return checkConnection(endpoint, false);
    }

    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        PeerLink link = link(endpoint);
        if (stopped || link == null) {
            return false;
        }
        boolean usable = link.isUsable();
        if (!usable && createIfAbsent) {
            link.connectSoon();
        }
        // A congested link may take seconds to replace one connection, and the other must carry on meanwhile.
        return usable || link.congestion().isCongested();
    }

    @Override
    public void closeConnection(Endpoint endpoint) {
        // JRaft calls this when a peer leaves its configuration. The link ends when the peer leaves the member list.
    }

    @Override
    public void registerConnectEventListener(ReplicatorGroup group) {
        this.replicators = group;
    }

    private void revive(PeerMember peer) {
        ReplicatorGroup group = replicators;
        // JRaft registers the group before the group can be used. Nothing is missed until then, because a node that is
        // not running yet has no followers.
        boolean runs = transport != null && transport.isServing();
        if (group != null && runs && !stopped) {
            // JRaft finds replicators by the exact incarnation.
            group.checkReplicator(PeerIds.of(peer.address()), true);
        }
    }

    @Override
    public void invokeAsync(
            Endpoint endpoint,
            Object request,
            @Nullable InvokeContext context,
            InvokeCallback callback,
            long timeoutMillis)
            throws RemotingException {
        PeerLink link = link(endpoint);
        if (stopped || link == null) {
            throw new RemotingException("no member at " + endpoint);
        }
        Message message = (Message) request;
        if (Objects.requireNonNull(transport).stallFilter().withholds(message)) {
            throw new RemotingException("this member is stalled");
        }
        if (Objects.requireNonNull(transport).ownAddress().withholds(message)) {
            throw new RemotingException("the member list lacks this member's address");
        }
        Lane lane = message instanceof RpcRequests.GetFileRequest ? Lane.APPEND : Lane.CONTROL;
        Executor executor = callback.executor();
        PendingRequest.Callback done = callback::complete;
        if (message instanceof RpcRequests.AppendEntriesRequest append) {
            Objects.requireNonNull(transport).recordSentCommitIndex(append.getCommittedIndex());
            boolean heartbeat = RaftRequestDispatcher.isHeartbeat(append);
            done = offLoopIfDeposed(
                    done,
                    append.getTerm(),
                    link,
                    Objects.requireNonNull(transport).workers());
            done = heartbeat ? timed(done, link.metrics()) : done;
            done = append.getEntriesCount() == 0 ? reportedTo(link.congestion().asLeader(), done) : done;
            lane = heartbeat ? Lane.CONTROL : Lane.APPEND;
            // JRaft resends all requests in flight if the others overtake the first. That is likely while it allows
            // only a few.
            boolean mayOvertake = Objects.requireNonNull(transport).cpu().shortVoters() == 0;
            executor = heartbeat || (mayOvertake && RaftRequestDispatcher.isSmall(append))
                    ? Objects.requireNonNull(transport).firstLoop()
                    : executor;
        }
        PendingRequest response = new PendingRequest(
                message instanceof RpcRequests.RequestVoteRequest ? VOTE_TIMEOUTS * timeoutMillis : timeoutMillis,
                executor == null ? Runnable::run : executor,
                link.progress().observe(message, done));
        try {
            link.send(lane, message, response);
        } catch (RemotingException e) {
            link.progress().notSent(message);
            throw e;
        }
    }

    /**
     * Moves a response with a newer term off the event loop, because JRaft syncs that term on the calling thread. It
     * also discards the entries that still wait for the link: the peer would reject them, and they delay the new
     * leader's.
     */
    private static PendingRequest.Callback offLoopIfDeposed(
            PendingRequest.Callback callback, long term, PeerLink link, Executor workers) {
        return (response, error) -> {
            if (response instanceof RpcRequests.AppendEntriesResponse appended && appended.getTerm() > term) {
                OutboundStream entries = link.stream(Lane.APPEND);
                if (entries != null) {
                    entries.discardBacklog("the term has ended");
                }
                try {
                    workers.execute(() -> callback.complete(response, error));
                } catch (RejectedExecutionException busyOrClosing) {
                    callback.complete(response, error);
                }
            } else {
                callback.complete(response, error);
            }
        };
    }

    private static PendingRequest.Callback reportedTo(CongestionRule rule, PendingRequest.Callback callback) {
        return (response, error) -> {
            if (response != null) {
                rule.onHeartbeat(System.nanoTime());
            }
            callback.complete(response, error);
        };
    }

    private static PendingRequest.Callback timed(PendingRequest.Callback callback, PeerMetrics metrics) {
        long sentNanos = System.nanoTime();
        return (response, error) -> {
            if (response != null) {
                metrics.roundTrip(System.nanoTime() - sentNanos);
            }
            callback.complete(response, error);
        };
    }

    @Override
    public Object invokeSync(Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMillis)
            throws InterruptedException, RemotingException {
        CompletableFuture<Object> response = new CompletableFuture<>();
        InvokeCallback callback = (result, error) -> {
            if (error == null) {
                response.complete(result);
            } else {
                response.completeExceptionally(error);
            }
        };
        invokeAsync(endpoint, request, context, callback, timeoutMillis);
        try {
            return response.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new InvokeTimeoutException(e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RemotingException remoting ? remoting : new RemotingException(e.getCause());
        }
    }

    private @Nullable PeerLink link(Endpoint endpoint) {
        return Objects.requireNonNull(transport).linkTo(endpoint.toString());
    }
}
