package io.lockstep.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.Endpoint;
import io.lockstep.proto.timeline.DetachHeader;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DetachedSiteGuardTest {
    private final DetachedSiteGuard guard =
            new DetachedSiteGuard(List.of(Endpoint.parse("one:2379"), Endpoint.parse("two:2379")));

    private String refuses(String host, String urls, String detaches) {
        String text = "lockstep: " + DetachHeader.REFUSAL + " " + urls + " (id " + detaches + ")";
        guard.refused(Endpoint.parse(host + ":2379"), text);
        return text;
    }

    @Test
    void site_thatAdvertisesAllEndpoints_isAcceptedAlthoughOneIsDown() {
        assertThat(guard.hasAccepted(refuses("one", "http://one:2379,https://two:2379", "b1")))
                .isTrue();
    }

    @Test
    void site_underOtherNames_isAcceptedOnceAllEndpointsHaveRefused() {
        assertThat(guard.hasAccepted(refuses("one", "http://two:2379", "b1"))).isFalse();
        assertThat(guard.hasAccepted(refuses("two", "http://two:2379", "b1"))).isTrue();
    }

    @Test
    void drill_ofASiteThatWasItselfDetached_isNotAcceptedButItsSourceIs() {
        String source = refuses("one", "http://one:2379", "a1");
        String drill = refuses("two", "http://two:2379", "a1 b1");

        assertThat(guard.hasAccepted(source)).isTrue();
        assertThat(guard.hasAccepted(drill)).isFalse();
    }
}
