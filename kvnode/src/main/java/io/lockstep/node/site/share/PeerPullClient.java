package io.lockstep.node.site.share;

import io.lockstep.node.site.source.EndpointDiscovery;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.PullResponse;
import io.lockstep.proto.share.SharesGrpc;
import io.lockstep.proto.site.Site;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Pulls pages from the members of one peer. The share thread calls it, with one pull at a time.
 *
 * <p>The timeout is short, so that the link soon moves from a frozen member to the next one. It counts only silence, so a large page may take any time.
 */
final class PeerPullClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private final BiFunction<List<String>, LongAdder, SourceClient> clients;
    private final EndpointDiscovery discovery;

    /** Incremented by event loops, read by any thread. */
    private final LongAdder received = new LongAdder();

    private List<String> endpoints = List.of();
    private @Nullable SourceClient client;

    PeerPullClient(BiFunction<List<String>, LongAdder, SourceClient> clients, EndpointDiscovery discovery) {
        this.discovery = discovery;
        this.clients = clients;
    }

    /** Closes the connection if the peer's endpoints have changed. A pull in flight then fails. */
    void use(List<String> newEndpoints) {
        if (!newEndpoints.equals(endpoints)) {
            close();
            endpoints = List.copyOf(newEndpoints);
        }
    }

    /** @return fails with an {@link IllegalArgumentException} if an endpoint is invalid, otherwise with gRPC's status */
    CompletableFuture<PullResponse> pull(PullRequest request, int maxBytes) {
        if (client == null) {
            try {
                client = clients.apply(endpoints, received);
            } catch (IllegalArgumentException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
        return client.download(SharesGrpc.getPullMethod(), request, TIMEOUT, maxBytes);
    }

    /** Returns the endpoints that should replace the recorded ones; empty if those should stay. */
    List<String> discover(Peer peer) {
        if (client == null) {
            return List.of();
        }
        Site known = Site.newBuilder()
                .setClusterId(peer.getClusterId())
                .addAllEndpoints(peer.getEndpointsList())
                .build();
        List<String> found = discovery.refresh(client, known);
        return found.equals(peer.getEndpointsList()) ? List.of() : found;
    }

    /** The refusal may come from another cluster, which has taken a member's former address. */
    void onRefused() {
        if (client != null) {
            client.tryNextEndpoint();
        }
    }

    long receivedBytes() {
        return received.sum();
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
            client = null;
        }
    }
}
