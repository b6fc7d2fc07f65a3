package io.lockstep.node.raft.leadership;

import com.google.protobuf.ByteString;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.raft.transport.PeerTransport;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Sends a large request to other members, who echo it. If a link loses large packets in either direction, the
 * connection falls silent, and the transport reports that like any other loss. See {@link PacketLossRule}.
 */
final class LargePacketProbe {
    private static final String KIND = "echo";

    /** Larger than a jumbo frame. */
    private static final ByteString PAYLOAD = ByteString.copyFrom(new byte[10_000]);

    private final PeerTransport transport;
    private final Duration pause;

    /**
     * The members with a probe in flight, or with one that has passed within the pause. Added by the watchdog, removed
     * by event loops and timers.
     */
    private final Set<Long> probed = ConcurrentHashMap.newKeySet();

    LargePacketProbe(PeerTransport transport, Duration pause) {
        this.transport = transport;
        this.pause = pause;
        transport.calls().handle(KIND, (from, payload) -> CompletableFuture.completedFuture(payload));
    }

    /** Skips incomplete links, on which a probe would share the connection of the heartbeats, and could block them. */
    void send(List<Long> members) {
        members.stream().filter(transport::isComplete).filter(probed::add).forEach(this::send);
    }

    /** A lost probe is repeated at once, because only the silence of a new connection is evidence. */
    private void send(long member) {
        transport
                .clientCalls()
                .call(member, KIND, PAYLOAD, pause.multipliedBy(2))
                .whenComplete((echo, failure) -> {
                    long pauseNanos = failure == null || PeerMessenger.lacksHandler(failure) ? pause.toNanos() : 0;
                    CompletableFuture.delayedExecutor(pauseNanos, TimeUnit.NANOSECONDS, Runnable::run)
                            .execute(() -> probed.remove(member));
                });
    }
}
