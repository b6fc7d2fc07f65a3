package io.lockstep.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class ProgramEnvironmentTest {
    @Test
    void discovery_ofAnotherCluster_isTurnedOff() {
        assertThat(prepared(Map.of("ETCDCTL_DISCOVERY_SRV", "a", "ETCDCTL_API", "3")))
                .doesNotContainKey("ETCDCTL_DISCOVERY_SRV")
                .containsKey("ETCDCTL_API");
    }

    @Test
    void proxyExceptions_gainTheLinkAndKeepTheUsersHosts() {
        assertThat(prepared(Map.of())).containsEntry("no_proxy", "127.0.0.1");
        assertThat(prepared(Map.of("no_proxy", "*"))).containsEntry("no_proxy", "*");
        assertThat(prepared(Map.of("NO_PROXY", "a", "no_grpc_proxy", "b")))
                .containsEntry("no_proxy", "a,127.0.0.1")
                .containsEntry("no_grpc_proxy", "b,127.0.0.1");
    }

    private static Map<String, String> prepared(Map<String, String> ofUser) {
        Map<String, String> environment = new HashMap<>(ofUser);
        ProgramEnvironment.prepare(environment, "http://127.0.0.1:1", 1, 1);
        return environment;
    }
}
