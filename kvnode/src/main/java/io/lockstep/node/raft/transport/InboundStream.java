package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.rpc.Connection;
import com.google.protobuf.Message;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.lockstep.node.raft.LinkFaultInjector;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerMetrics;
import io.lockstep.node.raft.transport.FrameCodec.Inbound;
import io.lockstep.proto.peer.CallReply;
import io.lockstep.proto.peer.Hello;
import io.lockstep.proto.peer.Lane;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * A stream that a peer has opened to this member, and whose handshake was accepted. JRaft sees the stream as a
 * connection, and stores its per-connection data in the stream's attributes.
 */
final class InboundStream implements Connection {
    private final ServerCall<Inbound, byte[]> call;
    private final PeerMember from;
    private final Lane lane;
    private final List<PeerAddress> advertised;
    private final LinkFaultInjector linkFaults;
    private final PeerMetrics metrics;
    private final DelayLine line;

    /** JRaft's data about this connection, used by its threads. */
    private final ConcurrentMap<String, Object> attributes = new ConcurrentHashMap<>();
    /** Guarded by this: many threads send responses. */
    private boolean closed;

    InboundStream(
            ServerCall<Inbound, byte[]> call,
            PeerMember from,
            Hello hello,
            LinkFaultInjector linkFaults,
            PeerMetrics metrics,
            ScheduledExecutorService timer) {
        this.call = call;
        this.from = from;
        this.lane = hello.getLane();
        this.advertised = Handshake.advertisedIn(hello);
        this.linkFaults = linkFaults;
        this.metrics = metrics;
        this.line = new DelayLine(this, () -> linkFaults.delayNanos(from.memberId()), timer, call::sendMessage);
    }

    PeerMetrics metrics() {
        return metrics;
    }

    PeerMember from() {
        return from;
    }

    /** Where the peer can be reached, according to its settings. */
    List<PeerAddress> advertised() {
        return advertised;
    }

    Lane lane() {
        return lane;
    }

    /** Whether a test has partitioned this member from the peer. */
    boolean isCut() {
        return !linkFaults.isOpen(from.memberId());
    }

    /** Sends a response. Drops it if the stream has ended, because the peer then fails the request itself. */
    void answer(long id, Message message) {
        if (id != FrameCodec.NO_RESPONSE) {
            send(id, message);
        }
    }

    /**
     * Tells the peer that its data is arriving, with a response that belongs to no request. Its outcome is FAILED
     * unless this member leads.
     */
    void acknowledge(boolean leads) {
        CallReply.Outcome outcome = leads ? CallReply.Outcome.DONE : CallReply.Outcome.FAILED;
        send(FrameCodec.NO_RESPONSE, CallReply.newBuilder().setOutcome(outcome).build());
    }

    private void send(long id, Message message) {
        if (isCut()) {
            return;
        }
        byte[] frame = FrameCodec.encode(id, message);
        synchronized (this) {
            if (closed || call.isCancelled()) {
                return;
            }
            line.send(frame);
        }
        metrics.sent(message.getSerializedSize());
    }

    void close(Status status) {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            if (!call.isCancelled()) {
                call.close(status, new io.grpc.Metadata());
            }
        }
    }

    @Override
    public void close() {
        close(Status.ABORTED.withDescription("closed by the consensus"));
    }

    @Override
    public @Nullable Object getAttribute(String key) {
        return attributes.get(key);
    }

    @Override
    public void setAttribute(String key, Object value) {
        attributes.put(key, value);
    }

    @Override
    public @Nullable Object setAttributeIfAbsent(String key, Object value) {
        return attributes.putIfAbsent(key, value);
    }
}
