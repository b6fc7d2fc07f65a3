package io.lockstep.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {
    @ParameterizedTest
    @CsvSource({
        "http://[::1]:2380, ::1, http://[::1]:2380",
        "http://[FD00:0:0::1]:2380/, fd00::1, http://[fd00::1]:2380",
        "https://[fe80::1%25eth0]:1, fe80::1%eth0, https://[fe80::1%eth0]:1",
        "http://[::]:1, ::, http://[::]:1",
        "HTTP://N1.Example.:2380, N1.Example., http://N1.Example.:2380",
        "http://etcd_1:2380, etcd_1, http://etcd_1:2380",
        "http://localhost:2380, localhost, http://localhost:2380",
    })
    void url_ofAnyHost_isRead(String url, String host, String written) {
        HostPort read = HostPort.parse("x", url);
        assertThat(read.host()).isEqualTo(host);
        assertThat(read.url()).isEqualTo(written);
        assertThat(HostPort.parse("x", written)).isEqualTo(read);
    }

    @ParameterizedTest
    @CsvSource({"unix:/run/kv.sock, false", "unix:///run/kv.sock, false", "unixs:/run/kv.sock, true"})
    void unixSocket_withOneSlashOrThree_hasTheSamePath(String url, boolean tls) {
        assertThat(HostPort.parseListening("x", url)).isEqualTo(new HostPort("/run/kv.sock", -1, tls));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://::1:2380",
                "http://[::g]:1",
                "http://[::1]",
                "http://[127.0.0.1]:1",
                "http://a b:1",
                "http://.svc:1",
                "http://n1..svc:1",
                "http://:1",
                "http://a:1/x",
                "http://a:1:2",
                "unix://a:1",
                "",
            })
    void anythingElse_isRefusedInOneLine(String url) {
        assertThatThrownBy(() -> HostPort.parse("listen-client-urls", url))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("--listen-client-urls: \"" + url + "\" ")
                .hasMessageNotContaining("\n");
    }
}
