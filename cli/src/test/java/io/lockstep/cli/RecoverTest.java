package io.lockstep.cli;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.cli.ManualExampleMachines.Machine;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.datadir.directory.RestoreWarnings;
import io.lockstep.node.datadir.restore.BackupRestorer;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv recover} on the data of real members. {@code ReplicaSelectorTest} has its rules, and the page's test its steps. */
@Tag("full")
@Timeout(600)
final class RecoverTest {
    @TempDir
    Path temp;

    private ManualExampleMachines machines;

    @BeforeEach
    void open() {
        machines = new ManualExampleMachines(temp);
    }

    @AfterEach
    void close() {
        machines.close();
    }

    private static Path data(Machine machine) {
        return machine.file("/var/lib/lockstep");
    }

    private static String name(Machine machine) {
        return "n" + machine.file("/").toString().replaceAll(".*\\.", "");
    }

    private static KvRun.Result recover(Machine on, String... more) {
        Stream<String> first = Stream.of(
                "recover",
                "--config-file",
                on.file("/etc/lockstep/lockstep.yaml").toString());
        return on.kv(Stream.concat(first, Stream.of(more)).toArray(String[]::new));
    }

    private static String done(KvRun.Result result) {
        assertThat(result.exitCode()).as("%s%s", result.out(), result.err()).isZero();
        return result.out();
    }

    private static String header(Machine machine, String field) {
        return machine.done("get", "any", "-w", "json").replaceAll("(?s).*?\"" + field + "\":(\\d+).*", "$1");
    }

    private static String recoveryFile(String printed) {
        return Pattern.compile("Copy (\\S+)")
                .matcher(printed)
                .results()
                .findAny()
                .orElseThrow()
                .group(1);
    }

    @Test
    void fiveMembers_twoDisksAreLost_eachIsReplacedByOneCommand() throws Exception {
        List<Machine> all = machines.cluster("10.0.0", 5);
        Machine n1 = all.get(0);
        Machine n4 = all.get(3);
        Machine n5 = all.get(4);
        n1.done("put", "k", "v");
        assertThat(recover(n4, "--endpoints", "10.0.0.1:2379", "--yes").err()).contains("a member is running at");
        n4.powerOff();
        n5.powerOff();
        DurableFiles.delete(data(n4));
        n1.done("get", "k");

        // Three running voters are a majority of five, so n4 alone could be replaced too.
        done(recover(n4, "--endpoints", "10.0.0.1:2379", "--dry-run"));
        done(recover(n4, "--endpoints", "10.0.0.1:2379", "--lost", "n5", "--dry-run"));
        assertThat(data(n4)).doesNotExist();
        assertThat(n1.done("member", "list").lines()).hasSize(5);
        for (int twice = 0; twice < 2; twice++) {
            assertThat(n4.done(
                            "recover",
                            "--config-file",
                            n4.settingsFile(),
                            "--endpoints",
                            "10.0.0.1:2379",
                            "--lost",
                            "n5",
                            "--yes"))
                    .contains("It keeps n", "Now start");
        }
        n4.start();
        n1.awaitMembers(4);
        assertThat(done(recover(n5, "--endpoints", "10.0.0.1:2379", "--yes"))).contains("The old data is in");
        n5.start();
        n1.awaitMembers(5);

        assertThat(List.of(n4, n5)).allSatisfy(machine -> {
            assertThat(machine.done("get", "k", "--consistency", "stale")).isEqualTo("k\nv\n");
            assertThat(data(machine).resolve("REJOIN")).doesNotExist();
        });
    }

    @Test
    void fiveMembers_formerLeaderHasTheLongestLogAndThreeDisksAreLost_keepsEveryAcknowledgedWrite() throws Exception {
        // With the longest election timeout, the first leader stays, and accepts writes long after the others are gone.
        List<Machine> all = machines.cluster("10.0.0", 5, "election-timeout: 50000");
        all.forEach(machine -> machine.done("put", "before", "v"));
        String oldId = header(all.get(0), "cluster_id");
        Machine former = all.stream()
                .filter(machine -> machine.node().isLeader())
                .findAny()
                .orElseThrow();
        List<Machine> rest = new ArrayList<>(all);
        rest.remove(former);
        rest.parallelStream().forEach(Machine::powerOff);
        appendUnansweredWrites(former, 2);
        former.powerOff();
        for (Machine machine : all) {
            Path settings = machine.file("/etc/lockstep/lockstep.yaml");
            Files.writeString(settings, Files.readString(settings).replace("timeout: 50000", "timeout: 3000"));
        }
        for (Machine machine : rest) {
            machine.start();
        }
        Machine survivor = rest.remove(0);
        survivor.done("get", "before");
        // These take one revision, so the former leader has the higher one.
        TxnRequest.Builder paid = TxnRequest.newBuilder();
        IntStream.rangeClosed(1, 3)
                .forEach(i ->
                        paid.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8("paid/" + i)));
        assertThat(KVGrpc.newFutureStub(survivor.node().channel()).txn(paid.build()))
                .succeedsWithin(ManualExampleMachines.TIMEOUT);
        long seen = Long.parseLong(header(survivor, "revision"));
        assertThat(revisionAfterTheLog(former))
                .as("set-up: the former leader's log has the most writes")
                .isGreaterThan(seen);
        assertThat(survivor.kv("recover", data(former).toString(), "--yes").err())
                .contains("is running at");
        machines.close();
        String lost = rest.stream().map(RecoverTest::name).collect(Collectors.joining(","));

        assertThat(recover(former, "--yes").err()).contains("nothing is known about", name(survivor));
        assertThat(recover(former, data(survivor).toString(), "--lost", lost).err())
                .contains("add --yes");
        assertThat(done(recover(former, data(survivor).toString(), "--lost", lost, "--yes")))
                .contains(
                        "The best copy is " + name(survivor), name(former) + " has more entries, but of an older term");

        former.start();
        survivor.start();
        assertThat(former.done("get", "", "--prefix", "--keys-only").lines().filter(line -> !line.isEmpty()))
                .containsExactly("before", "paid/1", "paid/2", "paid/3");
        assertThat(header(former, "cluster_id")).isNotEqualTo(oldId);
        assertThat(Long.parseLong(header(former, "revision"))).isBetween(seen + 1_000_000_000, 99_999_999_999_999L);
        assertThat(done(former.kv("recover"))).contains("nothing to recover");
    }

    /** Sends writes to a leader without followers, until its log has grown by so many entries. */
    private static void appendUnansweredWrites(Machine leader, int entries) {
        Channel channel = leader.node().channel();
        PutRequest put = putRequest("unanswered");
        long wanted = lastLogIndex(channel) + entries;
        List<Future<?>> puts = new ArrayList<>();
        await("the entries in the leader's log")
                .atMost(ManualExampleMachines.TIMEOUT)
                .pollInSameThread()
                .until(() -> {
                    puts.add(KVGrpc.newFutureStub(channel).put(put));
                    return lastLogIndex(channel) >= wanted;
                });
        assertThat(puts).allSatisfy(each -> assertThatThrownBy(each::get).isInstanceOf(ExecutionException.class));
    }

    private static long lastLogIndex(Channel member) {
        return MaintenanceGrpc.newBlockingStub(member)
                .status(StatusRequest.getDefaultInstance())
                .getRaftIndex();
    }

    /** The revision that a stopped member would have if it applied its whole log. */
    private long revisionAfterTheLog(Machine stopped) throws IOException {
        Path report = temp.resolve(name(stopped) + ".report");
        done(recover(stopped, "--report", report.toString()));
        return Long.parseLong(Files.readString(report).replaceAll("(?s).*?\\n *revision: (\\d+).*", "$1"));
    }

    @Test
    void backup_recoveredTwiceAndRestartedAtOnce_givesTwoClustersThatShareNoRevision() throws Exception {
        Machine n1 = machines.cluster("10.0.0", 1).get(0);
        n1.done("put", "k", "saved");
        n1.done("snapshot", "save", "backup.db");
        n1.done("put", "k", "later");
        n1.stop();
        assertThat(n1.kv("recover", "--command-timeout", "1s").err()).contains("no member answers at these endpoints");
        assertThat(recover(n1, "backup.db", "--yes").err()).contains("start it");
        assertThat(recover(n1, "--report", "backup.db").err()).contains("which is not a report");
        done(recover(n1, "--report", "dry.report", "--dry-run"));
        assertThat(n1.file("/dry.report")).doesNotExist();
        Files.createFile(Files.createDirectory(n1.file("/kv-archive7")).resolve("lock"));
        assertThat(done(recover(n1, "backup.db", "--lost", "n1", "--dry-run"))).contains("nothing was changed");
        assertThat(n1.file("/kv-archive7")).as("what a killed run has left").doesNotExist();

        done(recover(n1, "backup.db", "--lost", "n1", "--yes"));
        n1.start();
        n1.powerOff();
        n1.start();
        assertThat(n1.done("get", "k")).isEqualTo("k\nsaved\n");
        n1.done("put", "k", "first");
        String firstId = header(n1, "cluster_id");
        long firstRevision = Long.parseLong(header(n1, "revision"));
        n1.stop();
        assertThat(recover(n1, "backup.db", "--yes").err()).contains("start it");
        done(recover(n1, "backup.db", "--lost", "n1", "--yes"));
        n1.start();

        assertThat(header(n1, "cluster_id")).isNotEqualTo(firstId);
        assertThat(Long.parseLong(header(n1, "revision"))).isGreaterThan(firstRevision);
        n1.stop();
        try (Stream<Path> entries = Files.list(data(n1))) {
            List<Path> old = entries.filter(entry -> entry.toString().contains("before-recovery-"))
                    .toList();
            assertThat(old)
                    .hasSize(2)
                    .allSatisfy(folder -> done(
                            n1.kv("snapshot", "save", folder.getFileName() + ".db", "--data-dir", folder.toString())));
        }
    }

    @Test
    void backups_ofATrialAndOfTheInstallationAfterIt_areLeftToTheOperator() throws Exception {
        Machine n1 = machines.cluster("10.0.0", 1).get(0);
        n1.done("put", "k", "trial");
        n1.stop();
        n1.start();
        n1.done("snapshot", "save", "trial.db");
        n1.stop();
        Files.move(data(n1), temp.resolve("trial"));
        n1.start();
        n1.done("put", "k", "paid");
        n1.done("snapshot", "save", "paid.db");
        n1.done("put", "k", "only in the log");
        n1.powerOff();
        done(recover(n1, "--report", "n1.report"));
        assertThat(n1.file("/n1.report"))
                .as("an applied write is known to be committed")
                .content()
                .contains("history {")
                .doesNotContain("committed {");

        assertThat(recover(n1, "trial.db", "--yes").err()).contains("different histories", "add --lost n1");
        assertThat(recover(n1, "trial.db", "paid.db", "--lost", "n1", "--yes").err())
                .contains("different histories", "leave out " + n1.file("/trial.db"));
    }

    @Test
    void member_hasStoppedBecauseItsDiskWasRolledBack_provesNothing() throws Exception {
        List<Machine> cluster = machines.cluster("10.0.0", 2);
        Machine n1 = cluster.get(0);
        Machine n2 = cluster.get(1);
        n1.done("put", "k", "v");
        machines.close();
        String[] alone = {"--lost", "n2", "--dry-run"};
        assertThat(done(recover(n1, alone))).contains("No acknowledged write is lost");

        Files.writeString(data(n1).resolve("raft/refused"), "it is an older copy. Keep it");

        assertThat(done(recover(n1, alone)))
                .contains("can't start with it: it is an older copy\n", "nobody can tell how many");
        assertThat(done(recover(n1, data(n2).toString(), "--dry-run"))).contains("The best copy is");
    }

    @Test
    void archiveAndKeyOfTheSettings_haveWhatTheDiskLacks_andATimeIsObeyedOrRefused() throws Exception {
        Path archive = temp.resolve("archive");
        Path key = Files.writeString(temp.resolve("key"), "ab".repeat(32));
        Machine n1 = machines.cluster(
                        "10.0.0", 1, "archive: " + archive, "archive-key-file: " + key, "archive-interval: 100ms")
                .get(0);
        n1.done("put", "k", "early");
        awaitArchived(n1, 2, archive, key);
        n1.stop();
        try (Stream<Path> tree = Files.walk(data(n1))) {
            for (Path file : tree.toList()) {
                Files.copy(file, temp.resolve("lagging").resolve(data(n1).relativize(file)));
            }
        }
        n1.start();
        n1.done("put", "k", "paid");
        awaitArchived(n1, 3, archive, key);
        n1.stop();

        assertThat(recover(n1, "--at", "2", "--yes").err())
                .contains("n1 has later changes, up to revision 3. To go back and lose them, add --lost n1.");
        assertThat(done(recover(n1, "--at", "2", "--lost", "n1", "--dry-run")))
                .contains("up to its revision 2 are kept", "has them up to revision 3")
                .contains("The archive has other states, up to revision 3");

        Files.move(data(n1), temp.resolve("lost"));
        Files.move(temp.resolve("lagging"), data(n1));
        Files.move(archive, temp.resolve("unmounted"));
        assertThat(recover(n1, "--yes").err()).contains("the folder does not exist", "add --archive ''");
        assertThat(recover(n1, "--archive", "", "--yes").err()).contains("start it");
        Files.move(temp.resolve("unmounted"), archive);

        String best = "The best copy is the archive";
        Map<String, String> variables = Map.of("LOCKSTEP_CONFIG_FILE", n1.settingsFile());
        assertThat(done(new KvRun(variables, temp).run("recover", data(n1).toString(), "--dry-run")))
                .contains(best);
        done(recover(n1, "--report", "n1.report"));
        assertThat(done(n1.kv("recover", data(n1).toString(), "n1.report", "--dry-run")))
                .contains(best);
        assertThat(done(recover(n1, "--yes"))).contains(best);
        n1.start();
        assertThat(n1.done("get", "k")).isEqualTo("k\npaid\n");
    }

    @Test
    void earlierState_ofAnArchiveThatEndsAtAFarRevision_startsAboveThatRevision() throws Exception {
        Path archive = temp.resolve("archive");
        Path key = Files.writeString(temp.resolve("key"), "ab".repeat(32));
        Machine n1 = machines.cluster("10.0.0", 1, "archive: " + archive, "archive-interval: 100ms")
                .get(0);
        n1.done("put", "k", "early");
        awaitArchived(n1, 2, archive, key);
        n1.done("snapshot", "save", "backup.db");
        n1.stop();
        Files.move(data(n1), temp.resolve("first"));
        long bump = 2_000 * System.currentTimeMillis(); // beyond the jump that the clock gives
        n1.done(
                "snapshot",
                "restore",
                n1.file("/backup.db").toString(),
                "--config-file",
                n1.settingsFile(),
                "--bump-revision=" + bump,
                "--mark-compacted");
        n1.start();
        n1.done("put", "k", "late");
        long seen = Long.parseLong(header(n1, "revision"));
        awaitArchived(n1, seen, archive, key);
        n1.stop();
        Files.move(data(n1), temp.resolve("second"));

        done(recover(n1, "--at", "2", "--yes"));

        n1.start();
        assertThat(n1.done("get", "k")).isEqualTo("k\nearly\n");
        assertThat(Long.parseLong(header(n1, "revision"))).isGreaterThan(seen);
    }

    @Test
    void earlierState_ofAStandby_warnsThatItsSourceBringsTheRestBack() throws Exception {
        Path archive = temp.resolve("archive");
        Path key = Files.writeString(temp.resolve("key"), "ab".repeat(32));
        Machine a = machines.cluster("10.0.0", 1).get(0);
        Machine b = machines.cluster("10.1.0", 1, "archive: " + archive, "archive-interval: 100ms")
                .get(0);
        b.done("site", "follow", "10.0.0.1:2379");
        a.done("put", "k", "early");
        a.done("put", "k", "late");
        awaitArchived(b, 3, archive, key);
        b.stop();

        assertThat(done(recover(b, "--at", "2", "--lost", "n1", "--dry-run")))
                .contains("it gets the later changes again");
    }

    @Test
    void localCluster_whoseFolderIsGone_isMadeAgain_andItsArchiveCountsWithoutAnOption() throws Exception {
        Path archive = temp.resolve("archive");
        Path key = Files.writeString(temp.resolve("key"), "ab".repeat(32));
        Machine node = machines.installed("10.0.0", 1, "archive: " + archive, "archive-interval: 100ms")
                .get(0);
        Path settings = node.file("/etc/lockstep/lockstep.yaml");
        Files.writeString(settings, Files.readString(settings).replaceAll("\\bn1\\b", "node1"));
        node.start();
        node.done("put", "k", "v");
        awaitArchived(node, 2, archive, key);
        node.stop();
        KvRun kv = new KvRun(Map.of(), temp);
        Path local = temp.resolve(".lockstep");

        done(kv.run("recover", "--archive", "archive", "--at", "latest", "--dry-run"));
        assertThat(local).doesNotExist();
        assertThat(done(kv.run("recover", "--archive", "archive", "--at", "latest", "--yes")))
                .contains("Now start node1");
        assertThat(LocalClusterFile.read(local).orElseThrow().initialCluster())
                .isEqualTo(node.reachable("node1=http://10.0.0.1:2380"));

        Files.writeString(local.resolve("archive.url"), archive.toString());
        assertThat(done(kv.run("recover", "--dry-run"))).contains("The best copy is the archive");
    }

    private static void awaitArchived(Machine on, long revision, Path archive, Path key) {
        await().atMost(ManualExampleMachines.TIMEOUT)
                .pollInSameThread()
                .until(() -> on.kv("archive", "status", archive.toString(), "--archive-key-file", key.toString())
                        .out()
                        .contains("(revision " + revision + ")"));
    }

    @Test
    void report_memberHasRunSince_isRefusedAndTheRecoveryStartsOver() throws Exception {
        List<Machine> cluster = machines.cluster("10.0.0", 4);
        Machine n1 = cluster.get(0);
        Machine n2 = cluster.get(1);
        String report = temp.resolve("n2.report").toString();
        assertThat(recover(n2, "--report", report).err()).contains("is running at");
        n2.stop();
        done(recover(n2, "--report", report));
        n1.done("put", "k", "old");
        n1.stop();
        n2.start();
        n2.done("put", "k", "new");
        machines.close();
        String file = recoveryFile(done(recover(n1, report, "--lost", "n3,n4", "--yes")));

        assertThat(recover(n2, file, "--lost", "n1").err()).contains("has made its choice: leave out --lost n1");
        assertThat(recover(n2, file, "--dry-run").err()).contains("has run since");
        assertThat(recover(n2, file).err()).contains("has run since");

        done(recover(n2, "--report", report));
        assertThat(recover(n1, report, "--lost", "n3,n4", "--yes").err())
                .contains("run \"kv recover --report n1.report --config-file", report + " n1.report --lost n3,n4");

        done(recover(n1, "--report", report));
        String older = file;
        file = recoveryFile(done(recover(n2, report, "--lost", "n3,n4", "--yes")));
        assertThat(done(recover(n1, file, older))).contains("The newest of these files is " + file);
        assertThat(done(recover(n1, file))).contains("already recovered");
        assertThat(recover(n1, file, "--lost", "n2").err()).contains("has made its choice: leave out --lost n2");
        assertThat(done(recover(n2, file))).contains("already recovered");
        n1.start();
        n2.start();
        assertThat(n1.done("get", "k")).isEqualTo("k\nnew\n");
        Files.writeString(Path.of(report), Files.readString(Path.of(report)).replace("complete: true", ""));
        assertThat(recover(cluster.get(2), report).err()).contains("cut off or damaged");
    }

    @Test
    void recovery_halfDoneWithTheReportOfAWrongPath_isRepeatedAlthoughAllHaveTheirData() throws Exception {
        List<Machine> cluster = machines.cluster("10.0.0", 2);
        Machine n1 = cluster.get(0);
        Machine n2 = cluster.get(1);
        n1.done("put", "k", "v");
        machines.close();
        String report = temp.resolve("n2.report").toString();
        Path unmounted = Files.move(data(n2), temp.resolve("unmounted"));
        assertThat(recover(n2, "--report", report).err()).contains("does not exist");
        done(recover(n1, report, "--yes"));
        Files.move(unmounted, data(n2));

        done(n1.kv("recover", data(n1).toString(), data(n2).toString(), "--yes"));

        n1.start();
        n2.start();
        assertThat(n2.done("get", "k")).isEqualTo("k\nv\n");
    }

    @Test
    void directories_allAddressesChangedAndOneIsDamagedAndOneInterrupted_areRecovered() throws Exception {
        List<Machine> cluster = machines.cluster("10.0.0", 2);
        Machine n1 = cluster.get(0);
        Machine n2 = cluster.get(1);
        n1.done("put", "k", "v");
        machines.close();
        for (Machine machine : cluster) {
            Path settings = machine.file("/etc/lockstep/lockstep.yaml");
            Files.writeString(
                    settings, Files.readString(settings).replaceAll("10\\.0\\.0\\.(\\d):2380", "10.0.9.$1:2380"));
        }
        Files.writeString(data(n2).resolve("state/CURRENT"), "gone");
        String report = temp.resolve("n2.report").toString();
        done(recover(n2, "--report", report));
        // The log of n1 is on a disk of its own, and a recovery was interrupted while it moved the old data.
        Files.createSymbolicLink(data(n1).resolve("raft"), Files.move(data(n1).resolve("raft"), n1.file("/log-disk")));
        Path part = Files.createDirectory(data(n1).resolve("before-recovery-x.part"));
        Files.writeString(data(n1).resolve("RECOVERING"), "before-recovery-x");
        Files.move(data(n1).resolve("FORMAT"), part.resolve("FORMAT"));
        assertThatThrownBy(n1::start).hasMessageContaining("run the same \"kv recover\" again");

        assertThat(recover(n1, report, "--yes").err()).contains("n2 can't be read", "--lost n2");
        String printed = done(recover(n1, report, "--lost", "n2", "--yes"));
        done(recover(n2, recoveryFile(printed)));

        assertThat(printed).contains("No acknowledged write is lost");
        n1.start();
        n2.start();
        assertThat(n2.done("get", "k")).isEqualTo("k\nv\n");
        assertThat(n1.done("member", "list")).contains(n1.reachable("10.0.9.2:2380"));
        assertThat(n1.file("/log-disk/log")).isDirectory();
    }

    @Test
    void backup_largerThanTheQuota_warnsAndServesReads() throws Exception {
        Machine n1 = machines.cluster("10.0.0", 1).get(0);
        byte[] noise = new byte[300_000];
        new Random(1).nextBytes(noise);
        n1.done("put", "large", HexFormat.of().formatHex(noise));
        n1.done("snapshot", "save", "backup.db");
        n1.stop();
        Path settings = n1.file("/etc/lockstep/lockstep.yaml");
        Files.writeString(settings, "quota-backend-bytes: 100000\n", StandardOpenOption.APPEND);
        List<String> warnings = new ArrayList<>();

        new BackupRestorer(
                        "n",
                        temp.resolve("spare"),
                        Map.of("n", HostPort.parse("", n1.reachable("http://10.0.0.1:2380"))),
                        "t",
                        0,
                        false,
                        false)
                .from(n1.file("/backup.db"));
        warnings.addAll(RestoreWarnings.of(temp.resolve("spare"), 100_000));
        warnings.add(done(recover(n1, "backup.db", "--lost", "n1", "--yes")));

        assertThat(warnings).hasSize(2).allMatch(text -> text.contains("--quota-backend-bytes is 100000"));
        n1.start();
        assertThat(n1.done("get", "large", "--print-value-only")).hasSize(600_001);
        await().atMost(ManualExampleMachines.TIMEOUT)
                .until(() -> n1.kv("put", "k", "v").err().contains("space exceeded"));
    }

    @Test
    void sites_standbyAndThenItsSourceAreRecovered_keepTheirRoles() throws Exception {
        Machine a = machines.cluster("10.0.0", 1).get(0);
        Machine b = machines.cluster("10.1.0", 1).get(0);
        a.done("put", "k", "v");
        b.done("site", "follow", "10.0.0.1:2379");
        b.done("get", "k");
        b.done("snapshot", "save", "backup.db");
        b.stop();

        assertThat(done(recover(b, "backup.db", "--lost", "n1", "--yes"))).contains("stays a standby");
        b.start();
        a.done("put", "k", "w");
        assertThat(b.done("get", "k")).isEqualTo("k\nw\n");
        assertThat(b.kv("put", "k", "x").err()).contains("follows another one");
        // If the command can't ask the source, it does not claim that only the standby has the changes.
        assertThat(b.done("site", "follow", "10.0.0.1:2379", "--force", "--other-endpoints", "10.0.0.9:2379"))
                .contains("all 2 changes", "the other site may have them too");

        a.done("snapshot", "save", "backup.db");
        a.stop();
        assertThat(done(recover(a, "backup.db", "--lost", "n1", "--yes")))
                .contains("Its standby may have newer writes");
        a.start();
        a.done("put", "k", "x");
        b.done("site", "follow", "10.0.0.1:2379");
        await().atMost(ManualExampleMachines.TIMEOUT)
                .until(() -> b.kv("get", "k").out().equals("k\nx\n"));
    }

    @Test
    void runningCluster_anotherClusterAnswersAtAMembersAddress_failsAndNamesIt() throws Exception {
        List<Machine> cluster = machines.cluster("10.0.0", 3);
        Machine n1 = cluster.get(0);
        Machine n3 = cluster.get(2);
        n3.stop();
        assertThat(n1.done("recover")).contains("nothing to recover", "n3 at", "does not answer");
        Files.move(data(n3), n3.file("/var/lib/old"));
        Path settings = n3.file("/etc/lockstep/lockstep.yaml");
        Files.writeString(
                settings,
                Files.readString(settings).replaceAll("n1=.*,", "").replace("10.0.0.3:2380", "10.0.0.9:2380"));
        n3.start();
        n3.done("get", "any");

        KvRun.Result refused = n1.kv("recover");

        assertThat(refused.err()).contains("n3 at", "answers as a member of another cluster");
        assertThat(refused.out()).doesNotContain("nothing to recover");
        assertThat(refused.exitCode()).isOne();
    }
}
