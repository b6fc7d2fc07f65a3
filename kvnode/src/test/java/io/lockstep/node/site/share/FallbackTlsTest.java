package io.lockstep.node.site.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.config.SiteAccess;
import io.lockstep.proto.share.Peer;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FallbackTlsTest {
    @Test
    void peerWithTls_thatIsGone_isSoughtOnlyWithTls() {
        Peer peer = Peer.newBuilder()
                .addEndpoints("https://a:1")
                .addEarlierEndpoints("http://a:1")
                .build();
        PeerEndpointFallback fallback = new PeerEndpointFallback(SiteAccess.NONE);
        fallback.onAnnounced(List.of("https://c:1"));

        fallback.onPeerGone(peer, List.of("https://b:1", "b:2"));

        assertThat(fallback.current()).containsExactly("https://b:1");
        fallback.onFallbackFailed();
        assertThat(fallback.current()).containsExactly("https://c:1");
        fallback.onFallbackFailed();
        assertThat(fallback.current()).isEmpty();
    }
}
