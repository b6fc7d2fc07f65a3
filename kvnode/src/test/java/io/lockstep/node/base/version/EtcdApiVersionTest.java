package io.lockstep.node.base.version;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdApiVersionTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "3.5", "3.3.0", "4.0.0", "3.05.1", "3.5.030", "3.5.30-rc.1", "latest"})
    void parse_whatClientsCouldNotCompare_isEmpty(String text) {
        assertThat(EtcdApiVersion.parse(text)).isEmpty();
    }
}
