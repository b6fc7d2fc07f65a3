package io.lockstep.node.site.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.proto.share.Peer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DetoursTest {
    private final Peer peer = Peer.newBuilder()
            .addEndpoints("home")
            .addEarlierEndpoints("earlier")
            .build();
    private final Detours detours = new Detours();

    private List<String> round(String... named) {
        List<String> tried = new ArrayList<>();
        for (detours.onPeerGone(peer, List.of(named)); !detours.current().isEmpty(); detours.onDetourFailed()) {
            tried.addAll(detours.current());
        }
        return tried;
    }

    @Test
    void announcement_whileTheLinkWorks_isNotFollowed() {
        detours.onAnnounced(List.of("spare"));
        assertThat(detours.current()).isEmpty();

        detours.onPage();
        assertThat(round()).isEmpty();
    }

    @Test
    void peerThatIsGone_isLookedForOnceAtEachPlace_andOnlyAfterAHint() {
        detours.onAnnounced(List.of("announced"));

        assertThat(round("named")).containsExactly("named", "announced", "earlier");
        assertThat(round()).isEmpty();
        assertThat(round("home")).containsExactly("earlier");
    }
}
