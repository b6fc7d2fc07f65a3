package io.lockstep.node.site.share;

import io.lockstep.node.config.SiteAccess;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.state.share.PeerRelocationRules;
import io.lockstep.proto.host.TlsPolicy;
import io.lockstep.proto.share.Peer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * Chooses the fallback endpoints at which a link looks for a peer that may have moved. It has no thread and no clock.
 *
 * <p>The recorded endpoints come first, so a copy of the peer never captures a link that works. After they have failed,
 * each fallback gets one pull. The record changes only if a page from a fallback is merged, so endpoints that this site
 * can't reach never replace those that an operator has given. {@link TlsPolicy} decides whether a fallback needs TLS.
 */
final class PeerEndpointFallback {
    /** The fallbacks that are left to try in this round, at most three. */
    private final Deque<List<String>> round = new ArrayDeque<>();

    /** Set by the thread that serves the peer's pull, consumed by the share thread. Each pull sets it again. */
    private volatile List<String> announced = List.of();

    private final SiteAccess access;

    PeerEndpointFallback(SiteAccess access) {
        this.access = access;
    }

    /** Returns the endpoints for the next pull; empty for the recorded ones. */
    List<String> current() {
        return round.isEmpty() ? List.of() : round.getFirst();
    }

    void onAnnounced(List<String> endpoints) {
        announced = endpoints;
    }

    void onPage() {
        round.clear();
        announced = List.of();
    }

    void onFallbackFailed() {
        round.poll();
    }

    /** @param named the site that leads, if the peer's refusal has named one */
    void onPeerGone(Peer peer, List<String> named) {
        if (!named.isEmpty() || !announced.isEmpty()) {
            Stream.of(named, announced, peer.getEarlierEndpointsList())
                    .map(SourceClient.policy(access, peer.getEndpointsList())::usable)
                    .map(PeerRelocationRules::bounded)
                    .filter(place -> !place.isEmpty() && !place.equals(peer.getEndpointsList()))
                    .distinct()
                    .forEach(round::add);
        }
        announced = List.of();
    }
}
