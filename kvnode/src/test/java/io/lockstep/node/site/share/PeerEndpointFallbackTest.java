package io.lockstep.node.site.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.config.SiteAccess;
import io.lockstep.proto.share.Peer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerEndpointFallbackTest {
    private final Peer peer = Peer.newBuilder()
            .addEndpoints("home")
            .addEarlierEndpoints("earlier")
            .build();
    private final PeerEndpointFallback fallback = new PeerEndpointFallback(SiteAccess.NONE);

    private List<String> round(String... named) {
        List<String> tried = new ArrayList<>();
        for (fallback.onPeerGone(peer, List.of(named)); !fallback.current().isEmpty(); fallback.onFallbackFailed()) {
            tried.addAll(fallback.current());
        }
        return tried;
    }

    @Test
    void announcement_whileTheLinkWorks_isNotFollowed() {
        fallback.onAnnounced(List.of("spare"));
        assertThat(fallback.current()).isEmpty();

        fallback.onPage();
        assertThat(round()).isEmpty();
    }

    @Test
    void peerThatIsGone_isLookedForOnceAtEachPlace_andOnlyAfterAHint() {
        fallback.onAnnounced(List.of("announced"));

        assertThat(round("named")).containsExactly("named", "announced", "earlier");
        assertThat(round()).isEmpty();
        assertThat(round("home")).containsExactly("earlier");
    }
}
