package io.lockstep.node.site.follow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdCatchUpEstimateTest {
    @ParameterizedTest
    @CsvSource({
        "   1,      1,   0, true, an empty etcd",
        "   1,      9,   0, false, an empty site knows nothing of the few revisions: each may have changed a lot",
        "5000,   6000,   0, true, sent at once",
        "5000,   6001,   0, false, nobody knows how much it is",
        "5000,  25000,   1, true, a short absence",
        "5000,  25001,   1, false, a long absence",
        "5000,  15000, 100, false, a million keys in ten thousand revisions",
        "5000,   5000,   1, true, nothing is missing"
    })
    void history_isShort_ifFewKeysHaveChanged(long from, long to, double keysEach, boolean isShort, String why) {
        assertThat(new EtcdCatchUpEstimate(from, to, keysEach).isShort())
                .as(why)
                .isEqualTo(isShort);
    }
}
