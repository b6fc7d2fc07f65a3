package io.lockstep.client.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LastSeenClusterRevisionTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the same cluster,           1, 9000000,          false, true",
        "a forced cluster,           1, 1800000000000000, false, false",
        "the shortest such jump,     1, 10000100,         false, false",
        "a planned switch,           2, 105,              true,  true",
        "a restore,                  2, 105,              false, false",
        "a restore of a site,        2, 90,               true,  false",
        "a promotion,                2, 1800000000000000, true,  false"
    })
    void history_afterAnEvent_continuesOnlyIfNothingCanBeLost(
            String event, long cluster, long revision, boolean sites, boolean continues) {
        assertThat(new LastSeenClusterRevision(1, 100)
                        .continuesIn(new LastSeenClusterRevision(cluster, revision), sites))
                .isEqualTo(continues);
    }
}
