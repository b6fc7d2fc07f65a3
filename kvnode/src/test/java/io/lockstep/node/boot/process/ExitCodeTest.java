package io.lockstep.node.boot.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.Main;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.datadir.directory.DataDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** systemd starts a node again after exit code 1, but not after 2. So whatever can be late at a boot must give 1. */
@Tag("full")
final class ExitCodeTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | --listen-metrics-urls=http://late.test:1             | can't be resolved
            1 | --cert-file=late.crt --key-file=late.key             | "late.crt" does not exist
            1 | --site-cacert=late.crt                               | of the --site settings does not exist
            1 | --auth-token=jwt,sign-method=HS256,priv-key=late.key | late.key" does not exist
            1 | --data-dir=hosts/data                                | can't be used
            1 | --data-dir=locked                                    | is in use
            1 | --data-dir=restoring                                 | still runs
            2 | --auth-token=jwt,sign-method=HS256                   | priv-key
            2 | --election-timeout=soon                              | --election-timeout
            """)
    void start_fails_isRetriedOnlyIfTheCauseCanPass(int exitCode, String flags, String reason) throws Exception {
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
        Files.createFile(Files.createDirectory(folder.resolve("restoring")).resolve("RESTORING"));
        ProcessBuilder builder = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + folder,
                "-Djdk.net.hosts.file=hosts", // in the place of DNS
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "--listen-client-urls=" + (flags.contains("--cert-file") ? "https" : "http") + "://127.0.0.1:"
                        + TestPortAllocator.take(),
                "--listen-peer-urls=http://127.0.0.1:" + TestPortAllocator.take());
        builder.command().addAll(List.of(flags.split(" ")));

        try (DataDirectory _ = DataDirectory.open(folder.resolve("locked"))) {
            Process node =
                    builder.directory(folder.toFile()).redirectErrorStream(true).start();
            String output = new String(node.getInputStream().readAllBytes(), UTF_8);

            assertThat(output).contains(reason);
            assertThat(node.waitFor()).as(output).isEqualTo(exitCode);
        }
    }
}
