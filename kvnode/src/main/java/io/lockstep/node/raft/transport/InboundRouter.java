package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerMetrics;
import io.lockstep.node.raft.RaftMetrics;
import io.lockstep.node.raft.transport.FrameCodec.Inbound;
import io.lockstep.proto.peer.Call;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Routes the requests that arrive at the peer port. Raft's requests go to JRaft, and other calls go to their registered
 * handlers. The router also reports arriving data and heartbeats to the {@link PeerLink} of the sending member.
 */
final class InboundRouter implements PeerServer.Requests {
    private final CallRouter calls;
    private final LongFunction<@Nullable PeerLink> links;
    private final StalledMemberFilter stallFilter;
    private final RaftMetrics metrics;

    /** Written once by the thread that starts JRaft, read by event loops. */
    private volatile @Nullable RaftService raftRequests;

    /** Written once by the thread that starts JRaft, read by event loops. */
    private volatile Consumer<PeerMember> disconnectListener = peer -> {};

    InboundRouter(
            CallRouter calls,
            LongFunction<@Nullable PeerLink> links,
            StalledMemberFilter stallFilter,
            RaftMetrics metrics) {
        this.calls = calls;
        this.links = links;
        this.stallFilter = stallFilter;
        this.metrics = metrics;
    }

    void serve(RaftService requests) {
        raftRequests = requests;
    }

    boolean isServing() {
        return raftRequests != null;
    }

    long followedId() {
        RaftService requests = raftRequests;
        return requests == null ? 0 : requests.followedId();
    }

    void onDisconnected(Consumer<PeerMember> listener) {
        disconnectListener = listener;
    }

    void close() {
        RaftService requests = raftRequests;
        if (requests != null) {
            requests.close();
        }
    }

    @Override
    public void disconnected(PeerMember peer) {
        disconnectListener.accept(peer);
    }

    @Override
    public PeerMetrics metricsOf(PeerMember peer) {
        return metrics.of(peer);
    }

    @Override
    public void dataArrived(InboundStream stream, long atNanos) {
        if (stallFilter.acknowledges(stream.lane())) {
            RaftService requests = raftRequests;
            stream.acknowledge(requests != null && requests.leads());
            linkOf(stream).ifPresent(link -> link.dataArrived(stream.lane(), atNanos));
        }
    }

    private Optional<PeerLink> linkOf(InboundStream stream) {
        return Optional.ofNullable(links.apply(stream.from().memberId()));
    }

    @Override
    public void request(InboundStream stream, Inbound frame) {
        if (frame.message() instanceof Call call) {
            calls.serve(stream, frame.id(), call);
            return;
        }
        if (frame.type() == MessageType.GET_FILE) {
            linkOf(stream).ifPresent(link -> link.progress().chunkRequested());
        } else if (frame.message() instanceof AppendEntriesRequest append && append.getEntriesCount() == 0) {
            linkOf(stream).ifPresent(link -> link.congestion().asFollower().onHeartbeat(System.nanoTime()));
        } else if (frame.type() == MessageType.REQUEST_VOTE) {
            linkOf(stream).ifPresent(link -> link.congestion().asFollower().onLeadershipEnded(System.nanoTime()));
        }
        RaftService requests = raftRequests;
        if (requests == null) {
            stream.answer(frame.id(), RaftRequestDispatcher.error("the member is not ready yet"));
        } else if (stallFilter.refuses(frame.message())) {
            stream.answer(frame.id(), RaftRequestDispatcher.error("the member is stalled"));
        } else {
            requests.serve(stream, frame);
        }
    }
}
