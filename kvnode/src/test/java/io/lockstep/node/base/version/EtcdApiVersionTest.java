package io.lockstep.node.base.version;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdApiVersionTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "3.5", "3.3.0", "4.0.0", "3.05.1", "3.5.030", "3.5.30-rc.1", "latest"})
    void parse_whatClientsCouldNotCompare_isEmpty(String text) {
        assertThat(EtcdApiVersion.parse(text)).isEmpty();
    }

    @Test
    void ofCluster_duringAnUpgrade_risesWithTheLastMember() {
        EtcdApiVersion own = EtcdApiVersion.DEFAULT;

        assertThat(own.ofCluster(List.of("0.8.0", "0.7.0", "0.8.0")).text()).isEqualTo("3.5.0");
        // A member that was added, and has not started, has published no version.
        assertThat(own.ofCluster(List.of("0.8.0", "0.10.0", "")).text()).isEqualTo("3.7.0");
        assertThat(new EtcdApiVersion(4, 9).ofCluster(List.of("0.7.0")).text()).isEqualTo("3.4.0");
    }
}
