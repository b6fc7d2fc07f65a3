package io.lockstep.node.config;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class NodeLimitsTest {
    /** No value is a default or equals another, so a copy that resets or swaps one differs. */
    private static NodeLimits limits(int maxRequestBytes, int maxTxnOps) {
        return new NodeLimits(
                maxRequestBytes, maxTxnOps, 100, 200, 1 << 21, 30, ofSeconds(4), 2, ofSeconds(5), ofSeconds(6));
    }

    @Test
    void withMaxRequestBytes_validValue_changesNothingElse() {
        assertThat(limits(1 << 20, 50).withMaxRequestBytes(1 << 22)).isEqualTo(limits(1 << 22, 50));
    }

    @Test
    void withMaxTxnOps_validValue_changesNothingElse() {
        assertThat(limits(1 << 20, 50).withMaxTxnOps(500)).isEqualTo(limits(1 << 20, 500));
    }

    @Test
    void copy_negativeValue_isRefusedWithTheSettingsName() {
        assertThatThrownBy(() -> NodeLimits.DEFAULT.withMaxRequestBytes(-1))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("max-request-bytes");
        assertThatThrownBy(() -> NodeLimits.DEFAULT.withMaxTxnOps(-1))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("max-txn-ops");
    }
}
