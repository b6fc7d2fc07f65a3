package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.ManualExampleMachines.Machine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a site that comes from a backup does to the sites that its original knew, and what it says about them. */
@Tag("full")
@Timeout(600)
final class RestoredSiteTest {
    private static final String SETTINGS = "/etc/lockstep/lockstep.yaml";

    @TempDir
    Path temp;

    private ManualExampleMachines machines;
    private Machine paris;
    private Machine tokyo;
    private String backup;

    @BeforeEach
    void share() throws IOException {
        machines = new ManualExampleMachines(temp);
        paris = machines.cluster("10.0.0", 1).get(0);
        tokyo = machines.cluster("10.1.0", 1).get(0);
        backup = temp.resolve("backup.db").toString();
        paris.done("site share c/ --with 10.1.0.1:2379 --name paris --their-name tokyo --conflicts keep".split(" "));
        paris.done("put", "c/k", "v", "--ack", "sites");
    }

    @AfterEach
    void close() {
        machines.close();
    }

    @Test
    void spare_whateverIsTypedThere_leavesTheOtherSitesAlone() throws IOException {
        paris.done("snapshot", "save", backup);
        Machine spare = machines.installed("10.2.0", 1).get(0);
        spare.done(
                "snapshot",
                "restore",
                backup,
                "--config-file",
                spare.file(SETTINGS).toString());
        spare.start();
        spare.awaitMembers(1);
        machines.cluster("10.3.0", 1);

        assertThat(spare.kv("site", "share", "c/", "--conflicts", "newest").err())
                .contains("its links are off");
        assertThat(spare.kv("site", "share", "c/", "--with", "10.3.0.1:2379").err())
                .contains("its links are off");
        assertThat(spare.kv("recover").err()).contains("has a majority, but", "kv site heal");
        KvRun.Result unshared = spare.kv("site", "unshare", "c/", "--force");
        assertThat(unshared.out()).contains("has stopped sharing");
        assertThat(unshared.err()).contains("tokyo still waits for paris", "do nothing if this one is a spare copy");
        assertThat(unshared.exitCode()).isOne();

        paris.done("put", "c/later", "v", "--ack", "sites");
        assertThat(tokyo.done("site", "status")).contains("(keep)", "with paris");
    }

    @Test
    void expelledSite_changesTheRuleOrFollowsByForce_isRefusedAndKeepsServing() {
        tokyo.done("site", "unshare", "c/", "--peer", "paris");

        assertThat(paris.kv("site", "share", "c/", "--conflicts", "newest").err())
                .contains("has expelled this site");
        assertThat(tokyo.kv("site", "status").out()).contains("(keep)");

        paris.done("put", "c/unsent", "v");
        IntStream.range(0, 5).forEach(i -> tokyo.done("put", "ahead", "v"));
        assertThat(paris.kv("site", "follow", "10.1.0.1:2379", "--force", "--yes")
                        .err())
                .contains("has not confirmed");
        assertThat(paris.kv("site", "status").out()).contains(" leads: ");
    }

    @Test
    void source_recoveredFromAnOlderBackup_namesEachProblem_andItsStandbyCanTakeOver() throws IOException {
        Machine standby = machines.cluster("10.2.0", 1).get(0);
        standby.done("site", "follow", "10.0.0.1:2379");
        await().atMost(ManualExampleMachines.TIMEOUT)
                .until(() -> paris.kv("site", "status").out().contains(" follows "));
        paris.done("snapshot", "save", backup);
        paris.done("put", "later", "v");
        standby.done("get", "later");
        paris.stop();
        paris.done("recover", "--config-file", paris.file(SETTINGS).toString(), backup, "--lost", "n1", "--yes");
        paris.start();

        await().atMost(ManualExampleMachines.TIMEOUT)
                .pollInSameThread()
                .untilAsserted(() -> assertThat(paris.kv("site", "status").out())
                        .contains("may have changes that this site lacks", "kv site heal tokyo --endpoints")
                        .doesNotContain("kv site forget"));

        standby.done("site", "promote", "--force", "--yes");
        await().atMost(ManualExampleMachines.TIMEOUT)
                .pollInSameThread()
                .untilAsserted(() -> assertThat(paris.kv("site", "status").out())
                        .contains("has taken over: \"kv recover --endpoints"));
        assertThat(paris.kv("recover", "--other-endpoints", "10.1.0.1:2379", "--yes")
                        .err())
                .contains("has no history in common", "The site that has taken over is");
    }
}
