package io.lockstep.client.internal.call;

import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Metadata;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leader among a client's endpoints, so that writes save the hop through a follower.
 *
 * <p>The response to a write names its cluster and its term, and a term has only one leader. So the client asks all
 * endpoints for their status, in the background, and remembers the one that leads that cluster in that term. It forgets
 * the leader when a write shows another term, and at every failover. The leader is only a hint, since any member
 * forwards a write.
 *
 * <p>The lock is shared by the calling threads and the event loop. Calls are sent outside it.
 */
final class LeaderTracker {
    /**
     * The first search of a term follows this many writes, since fewer would not repay the new connections. The number
     * doubles with each further search, because the leader may be unreachable, or not among the endpoints.
     */
    private static final int FIRST_SEARCH_WRITES = 32;

    private static final int MAX_SEARCH_WRITES = 1 << 16;

    /**
     * How long a successful write proves that the leader is alive. A later write uses the endpoint in use, or it could
     * wait for a dead leader that the other members have long replaced.
     */
    private static final long PROOF_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long TIMEOUT_SECONDS = 3;

    private record Term(long clusterId, long number) {}

    private final List<EndpointChannel> channels;
    private Term term = new Term(0, 0);
    private @Nullable EndpointChannel leader;
    private long provedAtNanos;
    private int writes;
    private int searchWrites = FIRST_SEARCH_WRITES;

    LeaderTracker(List<EndpointChannel> channels) {
        this.channels = channels;
    }

    synchronized Optional<EndpointChannel> leader(long nowNanos) {
        return Optional.ofNullable(nowNanos - provedAtNanos < PROOF_NANOS ? leader : null);
    }

    synchronized void forget() {
        leader = null;
    }

    /** Records a successful write, and starts a search if one is due. */
    void written(ResponseHeader header, long nowNanos) {
        if (channels.size() > 1 && countWrite(new Term(header.getClusterId(), header.getRaftTerm()), nowNanos)) {
            // The search must not end with the gRPC context of the write's caller.
            Context.ROOT.run(() -> channels.forEach(this::ask));
        }
    }

    /** Returns whether a search is due. */
    private synchronized boolean countWrite(Term shown, long nowNanos) {
        provedAtNanos = nowNanos;
        if (!shown.equals(term)) {
            term = shown;
            leader = null;
            writes = 0;
            searchWrites = FIRST_SEARCH_WRITES;
        }
        if (leader != null || ++writes < searchWrites) {
            return false;
        }
        writes = 0;
        searchWrites = Math.min(2 * searchWrites, MAX_SEARCH_WRITES);
        return true;
    }

    private void ask(EndpointChannel channel) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        LatencyProbe.call(
                        () -> channel.channel().newCall(MaintenanceGrpc.getStatusMethod(), options),
                        new Metadata(),
                        StatusRequest.getDefaultInstance())
                .thenAccept(reply -> answered(channel, reply.response()));
    }

    private synchronized void answered(EndpointChannel channel, @Nullable StatusResponse status) {
        if (status != null
                && status.getLeader() == status.getHeader().getMemberId()
                && term.equals(new Term(status.getHeader().getClusterId(), status.getRaftTerm()))) {
            leader = channel;
        }
    }
}
