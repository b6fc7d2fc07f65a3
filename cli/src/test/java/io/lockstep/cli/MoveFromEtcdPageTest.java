package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.ManualExampleMachines.Machine;
import io.lockstep.fixtures.EtcdBinary;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs "From a running etcd" as it is printed, against an etcd with client certificates and users. */
@Tag("full")
@Tag("tls")
final class MoveFromEtcdPageTest {
    private static final Pattern BLOCK = Pattern.compile("(?s)<!-- ([^\n]*) -->\n *```\\w+\n(.*?) *```");
    private static final String FILES = "/etc/lockstep/";

    @TempDir
    static Path files;

    private static RealEtcd etcd;
    private static String etcdUrl;

    @TempDir
    Path folder;

    private final Map<String, String> blocks = new HashMap<>();
    private final Map<String, String> environment = new HashMap<>();
    private ManualExampleMachines machines;
    private Machine machine;

    @BeforeAll
    static void startEtcd() throws Exception {
        TestCa ca = new TestCa("etcd");
        ca.writeTo(files.resolve("ca.crt"));
        for (String name : List.of("server", "root", "stranger")) {
            ca.issue(name).writeTo(files.resolve(name + ".crt"), files.resolve(name + ".key"));
        }
        Files.writeString(files.resolve("root.password"), "secret\n");
        etcdUrl = "https://127.0.0.1:" + TestPortAllocator.take();
        etcd = RealEtcd.startOn(
                files.resolve("etcd"),
                EtcdBinary.Series.V3_7,
                "default",
                "http://127.0.0.1:" + TestPortAllocator.take(),
                "--listen-client-urls=" + etcdUrl,
                "--advertise-client-urls=" + etcdUrl,
                "--cert-file=" + files.resolve("server.crt"),
                "--key-file=" + files.resolve("server.key"),
                "--trusted-ca-file=" + files.resolve("ca.crt"),
                "--client-cert-auth",
                "--bcrypt-cost=4",
                "--heartbeat-interval=20",
                "--election-timeout=200");
        KvRun root = as("root", etcdUrl);
        await().atMost(ManualExampleMachines.TIMEOUT)
                .until(() -> root.runLine("put password top-secret").exitCode() == 0);
        root.done("user add root:secret");
        root.done("auth enable");
    }

    private static KvRun as(String commonName, String endpoint) {
        return new KvRun(
                Map.of(
                        "LOCKSTEP_ENDPOINTS", endpoint,
                        "LOCKSTEP_CACERT", files.resolve("ca.crt").toString(),
                        "LOCKSTEP_CERT", files.resolve(commonName + ".crt").toString(),
                        "LOCKSTEP_KEY", files.resolve(commonName + ".key").toString()),
                files);
    }

    @AfterAll
    static void stopEtcd() {
        etcd.close();
    }

    @BeforeEach
    void readPage() throws IOException {
        machines = new ManualExampleMachines(folder);
        machine = machines.installed("10.1.0", 1).get(0);
        BLOCK.matcher(Files.readString(Path.of("../docs/operate/from-etcd.md")))
                .results()
                .forEach(block -> blocks.put(block.group(1), block.group(2)));
    }

    @AfterEach
    void stop() {
        machines.close();
    }

    @Test
    void page_asPrinted_movesTheKeysAndKeepsThemClosed() throws IOException {
        start("client port", "access to etcd");
        for (String step : List.of("point kv", "create users", "follow etcd")) {
            succeed(step);
        }
        await().atMost(ManualExampleMachines.TIMEOUT)
                .pollInSameThread()
                .until(() -> run("compare with etcd").exitCode() == 0);
        succeed("switch from etcd");

        assertThat(as("root", address()).done("get password")).contains("top-secret");
        as("root", address()).done("put password changed");
        assertThat(as("stranger", address()).runLine("get password").err()).contains("permission denied");
    }

    @Test
    void page_withoutTheUsers_copiesNothingAndDoesNotSwitch() throws IOException {
        start("client port", "access to etcd");
        succeed("point kv");

        assertThat(succeed("follow etcd").err()).contains("no keys are copied", "kv auth enable");
        await().atMost(ManualExampleMachines.TIMEOUT)
                .pollInSameThread()
                .until(() -> as("root", address())
                        .runLine("site status -w json")
                        .out()
                        .contains("source_revision"));
        assertThat(run("compare with etcd").out()).contains("problem: auth is enabled at the source");
        assertThat(run("switch from etcd").err()).contains("anybody could write here");
        assertThat(as("root", address()).runLine("site promote --force").err()).contains("anybody could write here");
        assertHasNoKeys(as("stranger", address()));

        succeed("create users");
        await().atMost(ManualExampleMachines.TIMEOUT)
                .until(() -> as("root", address())
                        .runLine("get password --consistency stale")
                        .out()
                        .contains("top-secret"));
    }

    @Test
    void page_withoutTlsOnTheClientPort_doesNotFollow() throws IOException {
        start("access to etcd");
        environment.put("LOCKSTEP_ENDPOINTS", "http://" + address());
        succeed("create users");
        environment.put("LOCKSTEP_USER", "root:secret");

        assertThat(run("follow etcd").err()).contains("client certificates are required", "--trusted-ca-file");
        assertThat(run("switch from etcd").exitCode()).isOne();
        assertHasNoKeys(new KvRun(environment, folder));
    }

    @Test
    void page_withoutTheAccessToEtcd_doesNotFollow() throws IOException {
        start("client port");
        succeed("point kv");
        succeed("create users");

        assertThat(run("follow etcd").err()).contains("can't be asked");
        assertThat(run("switch from etcd").exitCode()).isOne();
        assertHasNoKeys(as("root", address()));
    }

    @Test
    void import_ofAnEtcdWithUsers_isRefused() {
        KvRun.Result imported = as("root", etcdUrl).runLine("snapshot import copy.db");

        assertThat(imported.err()).contains("etcdctl snapshot save");
        assertThat(files.resolve("copy.db")).doesNotExist();
    }

    private static void assertHasNoKeys(KvRun kv) {
        assertThat(kv.done("get password --consistency stale")).isEmpty();
    }

    private String address() {
        return machine.reachable("10.1.0.1:2379");
    }

    /** Starts the member with these blocks of settings, which replace the installed ones of the same name. */
    private void start(String... names) throws IOException {
        Path file = machine.file("/etc/lockstep/lockstep.yaml");
        List<String> settings = new ArrayList<>(Files.readAllLines(file));
        for (String name : names) {
            for (String line : lines(name)) {
                settings.removeIf(old -> old.startsWith(line.substring(0, line.indexOf(':') + 1)));
                settings.add(line);
            }
        }
        Files.write(file, settings);
        machine.start();
        await().atMost(ManualExampleMachines.TIMEOUT).until(machine.node()::isLeader);
    }

    private List<String> lines(String name) {
        assertThat(blocks).containsKey(name);
        return blocks.getOrDefault(name, "")
                .lines()
                .map(line -> line.strip().replace(FILES, files + "/"))
                .toList();
    }

    private KvRun.Result succeed(String name) throws IOException {
        KvRun.Result result = run(name);
        assertThat(result.exitCode()).as("%s: %s", name, result).isZero();
        return result;
    }

    /** Runs a block up to its first command that fails, and returns the last result. */
    private KvRun.Result run(String name) throws IOException {
        KvRun.Result result = new KvRun.Result(0, "", "");
        for (String printed : lines(name)) {
            String line = machine.reachable(printed).replace("https://" + machine.reachable("10.0.0.1:2379"), etcdUrl);
            if (line.startsWith("export ")) {
                String[] variable = line.substring("export ".length()).split("=", 2);
                environment.put(variable[0], variable[1]);
            } else if (result.exitCode() == 0) {
                String[] command = line.substring("kv ".length()).split(" < ", 2);
                String input = command.length == 2 ? Files.readString(Path.of(command[1])) : "";
                result = new KvRun(environment, folder).runWithInput(input, command[0].split(" ", -1));
            }
        }
        return result;
    }
}
