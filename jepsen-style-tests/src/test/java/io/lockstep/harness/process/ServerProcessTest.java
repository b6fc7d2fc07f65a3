package io.lockstep.harness.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(30)
final class ServerProcessTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @TempDir
    Path folder;

    private ServerProcess start(String script) throws IOException {
        return ServerProcess.start(new ProcessBuilder("sh", "-c", script), folder.resolve("log"));
    }

    @Test
    void awaitReady_serverThatEndsBefore_isFalse_andItsLogSaysWhy() throws Exception {
        ServerProcess server = start("echo no disk >&2; exit 3");

        assertThat(server.awaitReady(() -> false, TIMEOUT)).isFalse();
        assertThat(server.exitCode()).isEqualTo(3);
        assertThat(server.logTail()).isEqualTo("no disk");
    }

    @Test
    void restart_continuesTheLog() throws Exception {
        ServerProcess first = start("echo started; exec sleep 60");
        assertThat(first.awaitReady(() -> first.logTail().equals("started"), TIMEOUT))
                .isTrue();
        assertThat(first.kill()).isTrue();
        assertThat(first.exitCode()).isEqualTo(128 + 9);

        ServerProcess second = first.restart();
        assertThat(second.awaitReady(() -> second.logTail().equals("started\nstarted"), TIMEOUT))
                .isTrue();
        assertThat(second.stop(TIMEOUT)).isTrue();
        assertThat(second.exitCode()).isEqualTo(128 + 15);
    }
}
