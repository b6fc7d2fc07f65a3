package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.node.raft.LinkFaultInjector;
import io.lockstep.node.raft.PeerMetrics;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.transport.FrameCodec.Inbound;
import io.lockstep.proto.peer.Call;
import io.lockstep.proto.peer.CallReply;
import io.lockstep.proto.peer.Hello;
import io.lockstep.proto.peer.HelloReply;
import io.lockstep.proto.peer.Lane;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A stream that this member has opened to a peer. Each stream serves one lane, which is one kind of traffic, such as
 * entries or heartbeats. The stream first sends the handshake. It then sends requests in the order in which
 * {@link #send} is called, and matches each response with its request. When the stream ends, {@link PeerLink} opens a
 * new one.
 *
 * <p>A transfer of entries or of a snapshot times out only if it stops making progress: any progress restarts its
 * timeout. With a fixed deadline, JRaft would resend data that is still queued for a low-bandwidth link. All other
 * requests do have a fixed deadline.
 */
final class OutboundStream {

    /** A smaller request fits into one packet on any link. */
    private static final int LARGE_BYTES = 1 << 10;

    /** A request of this size has several HTTP/2 frames, so the peer can acknowledge a part of it. */
    private static final int TRANSFER_BYTES = 16 << 10;

    /** Receives the events of a stream, on an event loop or on the timer thread. */
    interface Owner {
        /** Returns why a stream that the peer has accepted must not be used; null if it may be. */
        @Nullable
        String objection(HelloReply reply);

        void accepted(OutboundStream stream);

        /** Called once: the peer has refused the stream for the given reason, or the connection is lost. */
        void ended(OutboundStream stream, @Nullable String refusal, Status status);

        /** The peer says that this member was removed from the cluster. */
        void removed();

        PeerMetrics metrics();

        ReplicationProgress progress();

        CongestionMonitor congestion();

        ScheduledExecutorService timer();
    }

    private enum State {
        HANDSHAKING,
        OPEN,
        ENDED
    }

    private record Sent(PendingRequest request, boolean isSnapshot, int bytes, long atNanos) {}

    private final Owner owner;
    private final Lane lane;
    private final InboundMeter meter = new InboundMeter();
    private final int maxPending;
    private final int maxFrameBytes;
    private final LinkFaultInjector linkFaults;
    private final long peer;
    private final ClientCall<byte[], Inbound> call;
    private final DelayLine line;

    /** Requests in flight by id. Callers' threads add them; the event loop and the timer remove them. */
    private final ConcurrentHashMap<Long, Sent> pending = new ConcurrentHashMap<>();

    /** The last request id that was assigned. Incremented by callers' threads. */
    private final AtomicLong ids = new AtomicLong();

    /** Guarded by this, like the next two fields: callers' threads, the event loop and the timer use them. */
    private State state = State.HANDSHAKING;

    private boolean wasAccepted;
    private @Nullable String refusal;
    /** Whether the peer has given a sign of life. Set by the event loop and the timer, cleared by the timer. */
    private final AtomicBoolean heard = new AtomicBoolean();

    /**
     * When the last response or acknowledgement arrived. The event loop writes it and the next two, the timer reads.
     */
    private volatile long answeredNanos = System.nanoTime();

    /** The newest AppendEntries that was answered. Those are answered in order, so an older one in flight is lost. */
    private volatile long answeredAppendId;

    /**
     * Whether the peer has acknowledged data, or answered a large request. Written by the event loop, read by the
     * timer.
     */
    private volatile boolean hasDeliveredLarge;

    /** When the peer last acknowledged data. Written by the event loop, read by the watchdog. */
    private volatile long acknowledgedNanos = answeredNanos;

    /** Until this time, the stream counts as new: its recent handshake proves that small packets get through. */
    private final long freshUntilNanos;

    /** Guarded by this, like the next field. */
    private boolean hasSentLarge;

    private boolean hasSentLargeWhileFresh;
    /** When the timeouts were last checked. Timer thread only. */
    private long checkedNanos = answeredNanos;

    OutboundStream(ManagedChannel channel, Hello hello, RaftConfig config, Owner owner) {
        this.owner = owner;
        this.lane = hello.getLane();
        this.maxPending = config.limits().maxPendingCalls();
        this.maxFrameBytes = config.maxFrameBytes();
        this.linkFaults = config.port().linkFaults();
        this.peer = hello.getToMember();
        this.freshUntilNanos = System.nanoTime() + config.deadPeerTimeout().toNanos();
        this.call =
                channel.newCall(FrameCodec.CONNECT, CallOptions.DEFAULT.withStreamTracerFactory(meter.clientTracer()));
        this.line = new DelayLine(this, () -> linkFaults.delayNanos(peer), owner.timer(), call::sendMessage);
        call.start(new Listener(), new Metadata());
        call.request(1);
        try {
            call.sendMessage(FrameCodec.encode(0, hello));
        } catch (IllegalStateException e) {
            call.cancel("the channel closed", e);
        }
    }

    Lane lane() {
        return lane;
    }

    /** Sends a request, in the order of the calls. If this method throws, nothing was sent. */
    void send(Message request, PendingRequest response) throws RemotingException {
        if (pending.size() >= maxPending) {
            throw new RemotingException("too many requests in flight: " + maxPending);
        }
        long id = ids.incrementAndGet();
        byte[] frame = FrameCodec.encode(id, request);
        if (frame.length > maxFrameBytes) {
            // The peer would end the stream, with all requests on it.
            throw new RemotingException(
                    "the request is too large: " + frame.length + " bytes, at most " + maxFrameBytes);
        }
        synchronized (this) {
            if (state != State.OPEN) {
                throw new RemotingException("not connected");
            }
            pending.put(
                    id, new Sent(response, request instanceof InstallSnapshotRequest, frame.length, System.nanoTime()));
            if (!linkFaults.isOpen(peer)) {
                return; // a simulated partition drops the request: the caller only sees a timeout
            }
            try {
                line.send(frame);
                hasSentLarge |= frame.length >= LARGE_BYTES;
                hasSentLargeWhileFresh |= hasSentLarge && System.nanoTime() - freshUntilNanos < 0;
                owner.metrics().sent(request.getSerializedSize());
                return;
            } catch (IllegalStateException e) {
                // The stream was half-closed or cancelled after the check, so the request was not sent.
                if (pending.remove(id) == null) {
                    return;
                }
            }
        }
        throw new RemotingException("not connected");
    }

    /** Sends a request that gets no response, unless earlier ones are still waiting for the network. */
    synchronized void notify(Message notice) {
        try {
            if (state == State.OPEN && linkFaults.isOpen(peer) && call.isReady()) {
                line.send(FrameCodec.encode(FrameCodec.NO_RESPONSE, notice));
                owner.metrics().sent(notice.getSerializedSize());
            }
        } catch (IllegalStateException cancelled) {
            // The stream has just ended, so the notification is lost like those in flight.
        }
    }

    synchronized void ping() {
        try {
            if (state == State.OPEN && linkFaults.isOpen(peer)) {
                line.send(FrameCodec.encode(FrameCodec.PING, Call.getDefaultInstance()));
            }
        } catch (IllegalStateException cancelled) {
            // The stream has just ended, and will be replaced.
        }
    }

    synchronized boolean isOpen() {
        return state == State.OPEN;
    }

    synchronized boolean wasAccepted() {
        return wasAccepted;
    }

    synchronized boolean isEnded() {
        return state == State.ENDED;
    }

    synchronized boolean isHandshaking() {
        return state == State.HANDSHAKING;
    }

    /** Whether a large request has followed the handshake, and nothing shows that any of it has arrived. */
    synchronized boolean hasPassedOnlySmallPackets() {
        return hasSentLargeWhileFresh && !hasDeliveredLarge;
    }

    /** Whether a large request was sent, and nothing shows that any has arrived. */
    synchronized boolean awaitsFirstLarge() {
        return hasSentLarge && !hasDeliveredLarge;
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    /** For how long the peer has acknowledged data since a large request in flight was sent; 0 without one. */
    long transferNanos() {
        return pending.values().stream()
                .filter(sent -> sent.bytes >= TRANSFER_BYTES)
                .mapToLong(sent -> acknowledgedNanos - sent.atNanos)
                .reduce(0, Math::max);
    }

    /** Returns whether the peer has given a sign of life since the last call. */
    boolean pollHeard() {
        return heard.getAndSet(false);
    }

    /** Fails the requests that have timed out, and returns their number. Called by the timer thread. */
    int expire(long nowNanos, long extensionNanos) {
        boolean flows = meter.pollProgress() && linkFaults.isOpen(peer);
        if (flows) {
            heard.set(true);
        }
        boolean laneAdvances = lane == Lane.APPEND && (flows || answeredNanos - checkedNanos > 0);
        boolean snapshotAdvances = owner.progress().chunkRequestedNanos() - checkedNanos > 0;
        checkedNanos = nowNanos;
        int expired = 0;
        for (Map.Entry<Long, Sent> entry : pending.entrySet()) {
            Sent sent = entry.getValue();
            if (sent.isSnapshot ? snapshotAdvances : laneAdvances && entry.getKey() > answeredAppendId) {
                sent.request.restartTimeout(nowNanos);
            } else if (sent.request.isOverdue(nowNanos - extensionNanos) && pending.remove(entry.getKey()) != null) {
                sent.request.complete(null, new InvokeTimeoutException("no answer in time"));
                expired++;
            }
        }
        return expired;
    }

    /** Ends the stream if requests are still waiting for the network. All in flight fail with "connection lost". */
    void discardBacklog(String why) {
        if (isOpen() && !call.isReady()) {
            call.cancel(why, null);
        }
    }

    private void end(Status status) {
        String refused;
        synchronized (this) {
            if (state == State.ENDED) {
                return;
            }
            state = State.ENDED;
            refused = refusal;
        }
        for (Long id : new ArrayList<>(pending.keySet())) {
            Sent lost = pending.remove(id);
            if (lost != null) {
                lost.request.complete(null, new RemotingException("connection lost: " + status.getDescription()));
            }
        }
        owner.ended(this, refused, status);
    }

    private final class Listener extends ClientCall.Listener<Inbound> {
        @Override
        public void onMessage(Inbound frame) {
            if (linkFaults.isOpen(peer)) {
                received(frame);
            }
            call.request(1);
        }

        private void received(Inbound frame) {
            heard.set(true);
            if (frame.message() instanceof HelloReply reply) {
                greeted(reply);
            } else if (frame.id() != FrameCodec.PING) {
                answeredNanos = System.nanoTime();
                if (frame.type() == MessageType.APPEND_ENTRIES_REPLY) {
                    answeredAppendId = frame.id();
                } else if (frame.id() == FrameCodec.NO_RESPONSE) {
                    acknowledged(frame.message());
                }
                owner.metrics().received(frame.message().getSerializedSize());
                Sent answered = pending.remove(frame.id());
                if (frame.id() == FrameCodec.NO_RESPONSE || (answered != null && answered.bytes >= LARGE_BYTES)) {
                    hasDeliveredLarge = true;
                }
                if (answered != null) {
                    answered.request.complete(frame.message(), null);
                }
            }
        }

        private void acknowledged(Message notice) {
            acknowledgedNanos = answeredNanos;
            if (lane == Lane.APPEND) {
                owner.congestion().asLeader().onData(answeredNanos);
            } else if (notice instanceof CallReply reply && reply.getOutcome() == CallReply.Outcome.FAILED) {
                owner.congestion().asFollower().onLeadershipEnded(answeredNanos);
            } else if (transferNanos() > 0) {
                owner.congestion().asFollower().onData(answeredNanos);
            }
        }

        private void greeted(HelloReply reply) {
            String why = reply.getAccepted() ? owner.objection(reply) : reply.getRefusal();
            synchronized (OutboundStream.this) {
                if (state != State.HANDSHAKING) {
                    return;
                }
                if (why == null) {
                    state = State.OPEN;
                    wasAccepted = true;
                } else {
                    refusal = why;
                }
            }
            if (why == null) {
                owner.accepted(OutboundStream.this);
            } else {
                call.cancel("refused", null);
                if (reply.getRemoved()) {
                    owner.removed();
                }
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            end(status);
        }
    }
}
