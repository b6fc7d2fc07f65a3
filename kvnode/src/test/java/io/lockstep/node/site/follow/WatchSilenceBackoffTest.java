package io.lockstep.node.site.follow;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WatchSilenceBackoffTest {
    @Test
    void timeout_doublesAtTheSameRevision_andIsShortAgainAtTheNext() {
        WatchSilenceBackoff backoff = new WatchSilenceBackoff();
        assertThat(backoff.expires(7, SECONDS.toNanos(6))).isTrue();
        assertThat(backoff.expires(7, SECONDS.toNanos(6))).isFalse();
        assertThat(backoff.expires(7, SECONDS.toNanos(11))).isTrue();
        assertThat(backoff.expires(7, SECONDS.toNanos(11))).isFalse();
        assertThat(backoff.expires(8, SECONDS.toNanos(6))).isTrue();
    }
}
