package io.lockstep.node.raft.transport;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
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
import io.lockstep.proto.peer.Hello;
import io.lockstep.proto.peer.HelloReply;
import io.lockstep.proto.peer.Testimony;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A stream that this member has opened to a peer, for one lane. It sends the handshake, then requests in the order in
 * which {@link #send} is called, and matches the responses with them. When the stream ends, {@link PeerLink} opens
 * another one.
 */
final class OutboundStream {
    /** Receives the events of a stream, on an event loop or on the timer thread. */
    interface Owner {
        /** Returns why a stream that the peer has accepted must not be used; null if it may be. */
        @Nullable
        String objection(Testimony testimony);

        void accepted(OutboundStream stream);

        /** Called once: the peer has refused the stream for the given reason, or the connection is lost. */
        void ended(OutboundStream stream, @Nullable String refusal, Status status);

        /** The peer says that this member was removed from the cluster. */
        void removed();

        PeerMetrics metrics();

        ScheduledExecutorService timer();
    }

    private enum State {
        HANDSHAKING,
        OPEN,
        ENDED
    }

    private final Owner owner;
    private final int maxPending;
    private final int maxFrameBytes;
    private final LinkFaultInjector gate;
    private final long peer;
    private final ClientCall<byte[], Inbound> call;
    private final DelayLine line;

    /** Requests in flight by id. Callers' threads add them; the event loop and the timer remove them. */
    private final ConcurrentHashMap<Long, PendingRequest> pending = new ConcurrentHashMap<>();

    /** The last request id that was assigned. Incremented by callers' threads. */
    private final AtomicLong ids = new AtomicLong();

    private final long openedNanos = System.nanoTime();
    /** Guarded by this, as is {@code refusal}: callers' threads, the event loop and the timer use both. */
    private State state = State.HANDSHAKING;

    private @Nullable String refusal;
    /** When the peer last sent something. Written by the event loop, read by the timer. */
    private volatile long heardNanos = System.nanoTime();

    OutboundStream(ManagedChannel channel, Hello hello, RaftConfig config, Owner owner) {
        this.owner = owner;
        this.maxPending = config.limits().maxPendingCalls();
        this.maxFrameBytes = config.maxFrameBytes();
        this.gate = config.port().gate();
        this.peer = hello.getToMember();
        this.call = channel.newCall(FrameCodec.CONNECT, CallOptions.DEFAULT);
        this.line = new DelayLine(this, () -> gate.delayNanos(peer), owner.timer(), call::sendMessage);
        call.start(new Listener(), new Metadata());
        call.request(1);
        try {
            call.sendMessage(FrameCodec.encode(0, hello));
        } catch (IllegalStateException e) {
            call.cancel("the channel closed", e);
        }
    }

    /** Sends a request, in the order of the calls. If this method throws, nothing was sent. */
    void send(Message request, PendingRequest answer) throws RemotingException {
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
            pending.put(id, answer);
            if (!gate.isOpen(peer)) {
                return; // a simulated partition drops the request: the caller only sees a timeout
            }
            try {
                line.send(frame);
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
            if (state == State.OPEN && gate.isOpen(peer) && call.isReady()) {
                line.send(FrameCodec.encode(FrameCodec.NO_RESPONSE, notice));
                owner.metrics().sent(notice.getSerializedSize());
            }
        } catch (IllegalStateException cancelled) {
            // The stream has just ended, so the notification is lost like those in flight.
        }
    }

    synchronized boolean isOpen() {
        return state == State.OPEN;
    }

    synchronized boolean isEnded() {
        return state == State.ENDED;
    }

    synchronized boolean isHandshaking() {
        return state == State.HANDSHAKING;
    }

    long openedNanos() {
        return openedNanos;
    }

    long heardNanos() {
        return heardNanos;
    }

    /** Fails the requests that have timed out, and returns their number. Called by the timer thread. */
    int expire(long nowNanos) {
        int expired = 0;
        for (Map.Entry<Long, PendingRequest> entry : pending.entrySet()) {
            if (entry.getValue().isOverdue(nowNanos) && pending.remove(entry.getKey(), entry.getValue())) {
                entry.getValue().complete(null, new InvokeTimeoutException("no answer in time"));
                expired++;
            }
        }
        return expired;
    }

    /** Ends the stream. Requests in flight fail with "connection lost". */
    void cancel(String why) {
        call.cancel(why, null);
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
            PendingRequest lost = pending.remove(id);
            if (lost != null) {
                lost.complete(null, new RemotingException("connection lost: " + status.getDescription()));
            }
        }
        owner.ended(this, refused, status);
    }

    private final class Listener extends ClientCall.Listener<Inbound> {
        @Override
        public void onMessage(Inbound frame) {
            if (gate.isOpen(peer)) {
                received(frame);
            }
            call.request(1);
        }

        private void received(Inbound frame) {
            heardNanos = System.nanoTime();
            if (frame.message() instanceof HelloReply reply) {
                greeted(reply);
            } else {
                owner.metrics().received(frame.message().getSerializedSize());
                PendingRequest answered = pending.remove(frame.id());
                if (answered != null) {
                    answered.complete(frame.message(), null);
                }
            }
        }

        private void greeted(HelloReply reply) {
            String why = reply.getAccepted() ? owner.objection(reply.getTestimony()) : reply.getRefusal();
            synchronized (OutboundStream.this) {
                if (state != State.HANDSHAKING) {
                    return;
                }
                if (why == null) {
                    state = State.OPEN;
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
