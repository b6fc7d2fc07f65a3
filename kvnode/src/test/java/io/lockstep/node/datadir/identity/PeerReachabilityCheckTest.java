package io.lockstep.node.datadir.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.config.HostPort;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PeerReachabilityCheckTest {
    private static Optional<String> warning(String advertised, String listening) {
        return PeerReachabilityCheck.warning(HostPort.parse("url", advertised), HostPort.parseList("urls", listening));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        http://10.0.0.4:2380 | http://127.0.0.1:2380
        https://n4:2380      | https://localhost:2380,https://[::1]:2380
        """)
    void remoteAddress_listeningOnlyOnLoopback_isWarnedOf(String advertised, String listening) {
        assertThat(warning(advertised, listening).orElseThrow()).contains("--listen-peer-urls " + advertised);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        http://localhost:2380 | http://127.0.0.1:2380
        http://10.0.0.4:2380  | http://0.0.0.0:2380
        http://10.0.0.4:2380  | http://127.0.0.1:2380,http://10.0.0.4:2380
        http://n4:2380        | http://n4:2380
        """)
    void address_thatCanBeReached_getsNoWarning(String advertised, String listening) {
        assertThat(warning(advertised, listening)).isEmpty();
    }
}
