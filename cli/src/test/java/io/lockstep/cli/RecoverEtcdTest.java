package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.ManualExampleMachines.Machine;
import io.lockstep.fixtures.EtcdBinary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv recover} on the directories of a real etcd. */
@Tag("full")
@Timeout(600)
final class RecoverEtcdTest {
    @TempDir
    Path temp;

    private final Map<Machine, Process> etcds = new HashMap<>();
    private final List<Machine> cluster = new ArrayList<>();

    @AfterEach
    void close() {
        kill(List.copyOf(etcds.keySet()));
        cluster.forEach(Machine::powerOff);
    }

    /** Starts an etcd on each machine, with the settings of its node. */
    private void startEtcds(int size) throws IOException {
        cluster.addAll(new ManualExampleMachines(temp).installed("10.0.0", size));
        for (Machine machine : cluster) {
            start(machine);
        }
        cluster.forEach(machine -> machine.done("put", "before", "v"));
    }

    private void start(Machine machine) throws IOException {
        String own = "http://" + machine.file("/").getFileName();
        List<String> command = new ArrayList<>(List.of(
                EtcdBinary.findOrSkip().toString(),
                machine.reachable("--advertise-client-urls=" + own + ":2379"),
                machine.reachable("--initial-advertise-peer-urls=" + own + ":2380"),
                "--election-timeout=3000"));
        Files.readAllLines(machine.file("/etc/lockstep/lockstep.yaml")).stream()
                .filter(line -> line.matches("(name|data-dir|listen-.*|initial-cluster): .*"))
                .forEach(line -> command.add("--" + machine.reachable(line).replaceFirst(": ", "=")));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        etcds.put(
                machine,
                builder.redirectOutput(machine.file("/etcd.log").toFile()).start());
    }

    private void kill(List<Machine> some) {
        List<Process> processes = some.stream().map(etcds::remove).toList();
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
    }

    private static boolean leads(Machine machine) {
        return machine.done("endpoint", "status").split(", ")[4].equals("true");
    }

    private static String data(Machine machine) {
        return machine.file("/var/lib/lockstep").toString();
    }

    private String name(Machine machine) {
        return "n" + (cluster.indexOf(machine) + 1);
    }

    /** A snapshot comes from etcd's database, so once it has all members, the database has them too. */
    private void awaitDatabases() {
        cluster.forEach(machine -> machine.done("snapshot", "save", "committed.db"));
    }

    @Test
    void fiveMembers_formerLeaderHasTheLongestLogAndThreeDisksAreLost_keepsEveryAcknowledgedWrite() throws Exception {
        startEtcds(5);
        awaitDatabases();
        Machine former =
                cluster.stream().filter(RecoverEtcdTest::leads).findAny().orElseThrow();
        List<Machine> rest = new ArrayList<>(cluster);
        rest.remove(former);
        kill(rest);
        IntStream.range(0, 20)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> former.kv("put", "unanswered", "x", "--command-timeout", "2s"),
                        task -> new Thread(task).start()))
                .toList()
                .forEach(put -> assertThat(put.join().exitCode()).isNotZero());
        kill(List.of(former));
        for (Machine machine : rest) {
            start(machine);
        }
        Machine survivor = rest.get(0);
        IntStream.rangeClosed(1, 3).forEach(i -> survivor.done("put", "paid/" + i, "yes"));
        assertThat(survivor.kv("recover", data(former), "--yes").err()).contains("is running at");
        kill(rest);
        String lost = rest.stream().skip(1).map(this::name).collect(Collectors.joining(","));

        KvRun.Result result = former.kv("recover", data(former), data(survivor), "--lost", lost, "--yes");

        assertThat(result.out())
                .as(result.err())
                .contains("The best copy is " + name(survivor), name(former) + " has more entries", "Now start");
        former.start();
        survivor.start();
        assertThat(former.done("get", "", "--prefix", "--keys-only").lines().filter(line -> !line.isEmpty()))
                .containsExactly("before", "paid/1", "paid/2", "paid/3");
    }

    @Test
    void adviceOfTheNode_settingsNameOnlyTheMemberItself_leadsToOneClusterWithEtcdsRevisions() throws Exception {
        startEtcds(2);
        awaitDatabases();
        kill(cluster);
        Machine n1 = cluster.get(0);
        Machine n2 = cluster.get(1);
        for (Machine machine : cluster) {
            Path settings = machine.file("/etc/lockstep/lockstep.yaml");
            Files.writeString(settings, Files.readString(settings).replaceAll("initial-cluster: .*\n", ""));
        }

        assertThatThrownBy(n1::start).hasMessageContaining("\"kv recover --data-dir " + data(n1) + "\"");
        assertThat(n1.kv("recover", "--data-dir", data(n1), "--yes").err()).contains("nothing is known about n2");
        assertThat(n1.kv("recover", data(n1), data(n2), "--yes").out()).contains("No acknowledged write is lost");

        n1.start();
        n2.start();
        n1.done("put", "new", "x");
        await().atMost(ManualExampleMachines.TIMEOUT)
                .until(() -> n2.kv("get", "new").out().equals("new\nx\n"));
        assertThat(n2.done("get", "before", "--rev", "2")).isEqualTo("before\nv\n");
    }
}
