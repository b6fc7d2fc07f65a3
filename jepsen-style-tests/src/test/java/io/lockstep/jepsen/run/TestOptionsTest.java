package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.harness.server.LockstepServer;
import io.lockstep.jepsen.client.ClientLibrary;
import io.lockstep.jepsen.nemesis.FaultKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class TestOptionsTest {
    private static final LockstepServer SERVER =
            new LockstepServer(List.of("java", LockstepServer.MAIN_CLASS), List.of("--quota=1"), "");

    private static TestOptions on(LockstepServer server) {
        return new TestOptions(
                "set",
                FaultKind.parse("kill-one,power-all"),
                Duration.ofSeconds(20),
                7,
                5,
                100,
                ClientLibrary.JETCD,
                server,
                false,
                Path.of("results"));
    }

    @Test
    void command_namesAllThatMakesTheRun() {
        assertThat(on(SERVER).command())
                .isEqualTo("kv jepsen test -w set -n kill-one,power-all --time 20 --seed 7 --nodes 5 --rate 100"
                        + " --server lockstep --driver jetcd --server-flag --quota=1");
    }

    @Test
    void command_ofAServerWithAMistake_plantsItAgain() {
        assertThat(on(SERVER.withPlantedBug("04-no-sync")).command())
                .isEqualTo("kv jepsen mutants 04-no-sync --first-seed 7");
    }
}
