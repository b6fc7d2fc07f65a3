package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The options of {@code get} that etcdctl has gained since 3.5 select the same keys in {@code kv}. */
@Tag("full")
class EtcdctlFiltersTest {
    @Test
    void get_withRevisionFiltersOrStream_printsWhatEtcdctlPrints(@TempDir Path folder) throws Exception {
        try (RealEtcd etcd = RealEtcd.start(folder)) {
            for (String key : List.of("k1", "k2", "k3", "k1")) {
                assertThat(etcd.etcdctl("", "--command-timeout=60s", "--dial-timeout=60s", "put", key, "v")
                                .exitCode())
                        .isZero();
            }
            for (String options : List.of(
                    "--stream", "--min-create-rev 3", "--max-create-rev 3", "--min-mod-rev 4", "--max-mod-rev 3")) {
                String line = "get k --prefix " + options;
                String expected = etcd.etcdctl("", line.split(" ", -1)).out();

                assertThat(expected).as(line).contains("k");
                assertThat(KvRun.in(folder)
                                .run((line + " --endpoints " + etcd.endpoint()).split(" ", -1))
                                .out())
                        .as(line)
                        .isEqualTo(expected);
            }
        }
    }
}
