package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.ManualExampleMachines.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A promoted site goes back to a backup, while its standby has a later write. */
@Tag("full")
@Timeout(300)
final class RestoredSourceTest {
    @TempDir
    Path temp;

    private ManualExampleMachines machines;
    private Machine standby;
    private Machine source;
    private String backup;

    @BeforeEach
    void promoteAndBackUp() throws IOException {
        machines = new ManualExampleMachines(temp);
        standby = machines.cluster("10.0.0", 1).get(0);
        source = machines.cluster("10.1.0", 1).get(0);
        backup = temp.resolve("backup.db").toString();
        standby.done("put", "first", "v");
        source.done("site", "follow", "10.0.0.1:2379");
        source.done("get", "first");
        source.done("site", "promote", "--force", "--yes");
        awaitStatus(standby, "has taken over");
        standby.done("recover", "--yes");
        source.done("put", "second", "v");
        source.done("snapshot", "save", backup);
        source.done("put", "later", "v");
        standby.done("get", "later");
        source.stop();
    }

    @AfterEach
    void close() {
        machines.close();
    }

    private static void awaitStatus(Machine site, String text) {
        await().atMost(ManualExampleMachines.TIMEOUT)
                .pollInSameThread()
                .untilAsserted(() -> assertThat(site.kv("site", "status").out()).contains(text));
    }

    private static long put(Machine site, String key) {
        return Long.parseLong(site.done("put", key, "v", "-w", "json").replaceAll("(?s).*\"revision\":(\\d+).*", "$1"));
    }

    /** The revision before that change is one that the site has skipped to. */
    private static void assertFirstChangeCanBeUndone(Machine site) {
        await().atMost(ManualExampleMachines.TIMEOUT)
                .pollInSameThread()
                .until(() -> site.kv("get", "first", "--at", "now").exitCode() == 0);
        String time = Instant.now().toString();
        assertThat(site.done("export", "")).contains("first");
        site.done("del", "first");
        site.done("undo", "first", "--to", time, "--yes");
        assertThat(site.done("get", "first")).isEqualTo("first\nv\n");
    }

    @Test
    void standby_ofARecoveredSource_isAdvisedToLead_andTheSourceRejoins() throws IOException {
        source.done("recover", "--config-file", source.settingsFile(), backup, "--lost", "n1", "--yes");
        source.start();
        assertFirstChangeCanBeUndone(source);
        long recovered = put(source, "recovered");

        awaitStatus(standby, "to keep this site's data and lead with it, run \"kv site promote");
        standby.done("site", "promote", "--force", "--yes");

        assertFirstChangeCanBeUndone(standby);
        assertThat(put(standby, "promoted")).isGreaterThan(recovered);
        awaitStatus(source, "has taken over");
        assertThat(standby.kv("recover", "--other-endpoints", "10.1.0.1:2379").err())
                .contains("swap --endpoints and --other-endpoints");
        source.done("recover", "--yes");
        assertThat(source.done("get", "", "--prefix", "--keys-only")).contains("later", "recovered", "promoted");
    }

    @Test
    void promotion_sourceWasRestoredFarAheadOfTheClock_startsAboveIt() throws IOException {
        Files.move(source.file("/var/lib/lockstep"), temp.resolve("old"));
        source.done(
                "snapshot",
                "restore",
                backup,
                "--config-file",
                source.settingsFile(),
                "--bump-revision",
                "1000000000000",
                "--mark-compacted");
        source.start();
        assertFirstChangeCanBeUndone(source);
        long restored = put(source, "restored");

        awaitStatus(standby, "to keep this site's data");
        standby.done("site", "promote", "--force", "--yes");

        assertThat(put(standby, "promoted")).isGreaterThan(restored);
    }
}
