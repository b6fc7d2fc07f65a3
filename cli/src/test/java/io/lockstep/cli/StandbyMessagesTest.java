package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.ManualExampleMachines.Machine;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A command at a standby reports as a fact only what it knows at that moment. */
@Tag("full")
@Timeout(600)
final class StandbyMessagesTest {
    @TempDir
    Path temp;

    private ManualExampleMachines machines;
    private Machine source;
    private Machine standby;

    @BeforeEach
    void follow() throws IOException {
        machines = new ManualExampleMachines(temp);
        source = machines.cluster("10.0.0", 1).get(0);
        standby = machines.cluster("10.1.0", 1).get(0);
        standby.done("site", "follow", "10.0.0.1:2379");
        source.done("put", "k", "v");
        await().atMost(ManualExampleMachines.TIMEOUT)
                .pollInSameThread()
                .until(() -> standby.kv("get", "k").out().equals("k\nv\n"));
    }

    @AfterEach
    void close() {
        machines.close();
    }

    @Test
    void promote_justAfterTheSourceWasKilled_doesNotSayThatItAnswers() {
        source.powerOff();

        KvRun.Result promoted = standby.kv("site", "promote", "--yes", "--command-timeout", "1m");

        assertThat(promoted.out() + promoted.err())
                .contains("leads, in epoch 1")
                .doesNotContain(" answers");
    }

    @Test
    void followByForce_sourceHasAllChanges_savesNoneOrSaysThatItCouldNotTell() {
        assertThat(standby.done("site", "follow", "10.0.0.1:2379", "--force", "--yes"))
                .doesNotContain("saved");

        String nobody = "10.9.0.1:2379";
        assertThat(standby.done("site", "follow", "10.0.0.1:2379", "--force", "--yes", "--other-endpoints", nobody))
                .contains("are saved in", "the other site may have them too");
    }
}
