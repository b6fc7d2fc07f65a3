package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.cli.ManualExampleMachines.Machine;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Causes the troubles of docs/operate/recovery.md, and follows the page out of them. */
@Tag("full")
@Timeout(600)
final class RecoveryPageTest {
    @TempDir
    Path temp;

    private ManualExampleMachines machines;
    private PageCommands page;

    @BeforeEach
    void open() throws IOException {
        machines = new ManualExampleMachines(temp);
        page = new PageCommands(Path.of("../docs/operate/recovery.md"), temp);
    }

    @AfterEach
    void close() {
        machines.close();
    }

    private static String value(Machine machine, String key) {
        return machine.done("get", key, "--print-value-only");
    }

    private String replace(Machine machine) throws Exception {
        KvRun.Result result = page.attempt("replace the member", machine, "y\n");
        assertThat(result.exitCode()).as(result.out()).isZero();
        return result.out();
    }

    private static void loseDisk(Machine machine) throws IOException {
        machine.stop();
        DurableFiles.delete(machine.file("/var/lib/lockstep"));
    }

    @Test
    void everyBlockOfThePage_hasANameThatThisTestRuns() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/lockstep/cli/RecoveryPageTest.java"));

        assertThat(page.names())
                .isNotEmpty()
                .allSatisfy(name -> assertThat(source).containsPattern("page\\.\\w+\\(\"" + name + "\""));
    }

    @Test
    void member_downThenCorrupt_isStartedAndThenReplaced() throws Exception {
        List<Machine> cluster = machines.cluster("10.0.0", 3);
        Machine n1 = cluster.get(0);
        Machine n3 = cluster.get(2);
        n3.powerOff();
        n1.done("put", "k", "v");

        assertThat(page.attempt("who is down", n1, "").out())
                .contains("cannot get the status of", n3.reachable("10.0.0.3:2379"));
        assertThat(page.run("start again", n3)).contains("is healthy");
        assertThat(page.run("ask livez", n1)).contains("serializable_read ok");

        long corrupt = n3.node().memberId();
        MaintenanceGrpc.newBlockingStub(n1.node().channel())
                .alarm(AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                        .setAlarm(AlarmType.CORRUPT)
                        .setMemberID(corrupt)
                        .build());
        assertThat(n1.kv("put", "k", "refused").err()).contains("corrupt cluster");
        assertThat(n1.kv("recover").err()).contains("has a majority", "CORRUPT");
        assertThat(page.run("who is corrupt", n1)).contains(Long.toUnsignedString(corrupt));
        n3.stop();
        n1.done("get", "k");
        assertThat(replace(n3)).contains("removes n3", "The old data is in");
        n1.awaitMembers(3);
        page.run("disarm", n1);

        n3.done("put", "l", "w");
        assertThat(value(n3, "k")).isEqualTo("v\n");
        assertThat(n3.node().memberId()).isNotEqualTo(corrupt);
    }

    @Test
    void disks_oneThenTheMajorityThenAllLost_clusterReturnsEachTime() throws Exception {
        List<Machine> cluster = machines.cluster("10.0.0", 5, "replace-lost-members: true");
        Machine n1 = cluster.get(0);
        Machine n2 = cluster.get(1);
        Machine n3 = cluster.get(2);
        n1.done("put", "k", "v");
        loseDisk(n3);
        page.run("start again", n3);
        n1.awaitMembers(5);
        assertThat(value(n3, "k")).isEqualTo("v\n");

        n2.powerOff();
        n1.done("put", "k", "last");
        n1.done("get", "k");
        cluster.forEach(Machine::powerOff);
        n1.start();
        assertThat(n1.kv("snapshot", "save", "lacking.db").err())
                .contains("no backup was saved", "--consistency stale");
        assertThat(n1.kv("recover").err()).contains("no majority", "--config-file");
        page.run("report", n1);
        page.run("report", n2);
        copy("*.report", n1, n2);
        copy("*.report", n2, n1);
        assertThat(page.attempt("recover", n2, "y\n").out()).contains("The best copy is n1", "run there");
        assertThat(page.attempt("recover", n1, "n\n").out()).contains("n3 is lost", "nothing was changed");
        assertThat(page.attempt("recover", n1, "y\n").exitCode()).isZero();
        copy("recovery-*.db", n1, n2);
        page.run("join the recovery", n2);
        assertThat(value(n2, "k")).isEqualTo("last\n");
        assertThat(page.attempt("replace the member", n3, "y\n").out()).contains("another cluster id", "add --lost n3");
        String settings = n3.file("/etc/lockstep/lockstep.yaml").toString();
        n3.done("recover", "--config-file", settings, "--endpoints", "10.0.0.1:2379", "--lost", "n3", "--yes");
        n3.start();
        n1.awaitMembers(3);
        assertThat(value(n3, "k")).isEqualTo("last\n");

        List<Machine> left = cluster.subList(0, 3);
        n1.done("snapshot", "save", "backup.db");
        for (Machine machine : left) {
            loseDisk(machine);
        }
        for (Machine machine : left) {
            page.run("report", machine);
            copy("*.report", machine, n1);
        }
        KvRun.Result restored = n1.kv(
                "recover",
                "--config-file",
                n1.file("/etc/lockstep/lockstep.yaml").toString(),
                "backup.db",
                "var/backups/10.0.0.2.report",
                "var/backups/10.0.0.3.report",
                "--yes");
        assertThat(restored.exitCode()).as(restored.err()).isZero();
        n1.start();
        for (Machine machine : List.of(n2, n3)) {
            // The advice works as printed, although the first recovery has left its file.
            String name = machine == n2 ? "  n2: kv " : "  n3: kv ";
            String advised = restored.out()
                    .lines()
                    .filter(line -> line.startsWith(name))
                    .findAny()
                    .orElseThrow();
            assertThat(machine.kvAsTyped(advised.substring(name.length()).split(" "))
                            .out())
                    .contains("Now start");
            machine.start();
        }
        n1.awaitMembers(3);
        assertThat(value(n3, "k")).isEqualTo("last\n");
    }

    @Test
    void allDisks_lost_clusterReturnsFromTheArchive() throws Exception {
        Path archive = temp.resolve("10.0.0.1/var/backups/archive");
        List<Machine> cluster = machines.cluster("10.0.0", 3, "archive: " + archive, "archive-interval: 100ms");
        Machine n1 = cluster.get(0);
        n1.done("put", "k", "v");
        await().atMost(ManualExampleMachines.TIMEOUT)
                .pollInSameThread()
                .until(() ->
                        n1.kv("archive", "status", archive.toString()).out().contains("(revision 2)"));
        cluster.forEach(Machine::powerOff);
        for (Machine machine : cluster) {
            loseDisk(machine);
        }

        assertThat(page.attempt("recover from the archive", n1, "y\n").out()).contains("The best copy is the archive");
        replace(cluster.get(2));

        n1.awaitMembers(2);
        assertThat(value(cluster.get(2), "k")).isEqualTo("v\n");
    }

    /** Copies the files that the first machine has made. */
    private static void copy(String glob, Machine from, Machine to) throws IOException {
        String own = glob.replace("*.report", from.file("/").getFileName() + ".report");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(from.file("/var/backups"), own)) {
            for (Path file : files) {
                Files.copy(file, to.file("/var/backups/" + file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    @Test
    void clusterOfOne_keysDeletedThenFullThenMoved_keepsItsKeys() throws Exception {
        Machine n1 =
                machines.cluster("10.0.0", 1, "quota-backend-bytes: 4000000").get(0);
        n1.done("put", "app/with space", "two\nlines\n");
        for (int revision = 3; revision <= 41; revision++) {
            n1.done("put", "app/count", Integer.toString(revision));
        }
        page.fill("14:05", Instant.now().toString());
        Thread.sleep(2); // the deletion must have a later time
        n1.done("del", "app/", "--prefix");

        assertThat(page.attempt("write back", n1, "y\n").out()).contains("2 keys written");

        assertThat(n1.done("get", "app/", "--prefix")).isEqualTo("app/count\n41\napp/with space\ntwo\nlines\n\n");

        byte[] noise = new byte[150_000];
        await().atMost(ManualExampleMachines.TIMEOUT).pollInSameThread().until(() -> {
            ThreadLocalRandom.current().nextBytes(noise);
            return n1.kv("put", "large", HexFormat.of().formatHex(noise)).err().contains("database space exceeded");
        });
        assertThat(page.run("free space", n1)).contains("compacted revision");
        assertThat(page.run("free space", n1)).contains("is already compacted");
        n1.done("put", "app/count", "42");

        assertThat(page.run("new address", n1)).contains(n1.reachable("http://10.0.0.9:2380"));
        assertThat(n1.done("get", "app/count", "--endpoints", "10.0.0.9:2379")).endsWith("42\n");
    }

    @Test
    void rootPassword_forgotten_isReplacedAndAuthStaysOn() throws Exception {
        List<Machine> cluster = machines.cluster("10.0.0", 2);
        Machine n1 = cluster.get(0);
        n1.done("user", "add", "root:forgotten");
        n1.done("auth", "enable");

        KvRun.Result rescue = page.attempt("new root password", n1, "new\n");
        assertThat(rescue.exitCode()).as(rescue.out()).isZero();
        page.run("end the rescue", n1);

        n1.done("put", "k", "v", "--user", "root:new");
        assertThat(n1.kv("get", "k").exitCode()).isNotZero();
        assertThat(n1.kv("get", "k", "--user", "root:forgotten").err()).contains("authentication failed");

        // Nobody can log in without a majority, so the way to a backup is the data directory.
        cluster.get(1).powerOff();
        assertThat(n1.kv("snapshot", "save", "b.db", "--user", "root:new").err())
                .contains("b.db --data-dir DIR");
        assertThat(page.run("report", n1)).contains("n1 has a log up to");
    }

    @Test
    void backup_intoAFolderThatIsMissing_saysSo() throws IOException {
        Machine n1 = machines.cluster("10.0.0", 1).get(0);

        assertThat(n1.kv("snapshot", "save", "backups/b.db").err())
                .contains(n1.file("/backups") + ": no such file or folder");
        assertThat(n1.kv("snapshot", "save", "b.db", "--data-dir", "absent").err())
                .contains(n1.file("/absent") + ": no such file or folder");
    }

    @Test
    void site_lostAndBack_losesNoWriteAndLeadsAgain() throws Exception {
        Machine a = machines.cluster("10.0.0", 1).get(0);
        Machine b = machines.cluster("10.1.0", 1).get(0);
        a.done("put", "k", "v");
        b.done("site", "follow", "10.0.0.1:2379");
        b.done("get", "k");
        b.stop();
        a.done("put", "unsent", "w");
        a.powerOff();
        b.start();
        b.awaitMembers(1);

        assertThat(page.attempt("how the sites stand", b, "").out()).contains(" follows ");
        page.run("promote", b);
        b.done("put", "new", "x");
        a.start();
        a.awaitMembers(1);
        assertThat(page.run("rejoin", a)).contains("1 written");
        a.done("get", "new");
        page.run("switch back", a);

        a.done("put", "k", "again");
        assertThat(value(a, "unsent") + value(a, "new")).isEqualTo("w\nx\n");
        assertThat(page.attempt("abort", a, "").out())
                .contains("no switch is under way")
                .doesNotContain("no site follows");

        // After a second loss, neither the page nor a replay of the first list brings back a deleted key.
        a.done("del", "unsent");
        b.done("get", "unsent");
        a.powerOff();
        await().atMost(ManualExampleMachines.TIMEOUT)
                .until(() -> b.kv("site", "status").out().contains("does not answer"));
        assertThat(page.run("promote", b)).doesNotContain(" answers");
        a.start();
        a.awaitMembers(1);
        assertThat(page.run("rejoin", a)).contains("all of its changes");
        try (DirectoryStream<Path> lists = Files.newDirectoryStream(a.file("/var/backups"))) {
            assertThat(b.kv("site", "replay", lists.iterator().next().toString())
                            .err())
                    .contains("nothing was written", "earlier failover");
        }
        assertThat(b.done("get", "unsent")).isEmpty();
    }
}
