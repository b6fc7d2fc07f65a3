package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.proto.fault.LinkFaultFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The life of a local cluster of real processes, on ports of its own. */
@Tag("full")
@Timeout(240)
final class LocalClusterTest {
    /** These nodes live for seconds, and their start is most of their work. */
    private static final String QUICK_START = "-XX:+UseSerialGC -Xmx256m -XX:MetaspaceSize=128m"
            + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -Dio.netty.jfr.enabled=false";

    /** A blank in the path, since people have such folders. */
    @TempDir
    Path temporary;

    private Path folder;
    private List<Integer> ports;
    private KvRun kv;

    /** Starts nodes as the installed launcher does, but from this JVM's classes. */
    @BeforeAll
    static void writeProgram(@TempDir Path programs) throws IOException {
        Path program = programs.resolve("kv");
        Files.writeString(
                program,
                "#!/bin/sh\nshift\nexec '" + Path.of(System.getProperty("java.home"), "bin", "java")
                        + "' $LOCKSTEP_JVM_OPTIONS " + QUICK_START + " -cp '"
                        + System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"))
                        + "' io.lockstep.node.Main \"$@\"\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        System.setProperty("kv.program", program.toAbsolutePath().toString());
    }

    @BeforeEach
    void choosePorts() throws IOException {
        folder = Files.createDirectory(temporary.toAbsolutePath().resolve("my folder"));
        ports = Stream.generate(LocalClusterTest::freePair).distinct().limit(3).toList();
        kv = new KvRun(Map.of(), folder);
    }

    @AfterEach
    void down() {
        kv.run("down", "--wipe");
    }

    /** A free port whose upper neighbour is free too. */
    private static int freePair() {
        return IntStream.generate(TestPortAllocator::take)
                .filter(port -> TestPortAllocator.claim(port + 1))
                .findFirst()
                .orElseThrow();
    }

    private KvRun.Result up() {
        String list = ports.stream().map(String::valueOf).collect(Collectors.joining(","));
        return kv.run("up", "--client-ports", list, "--wait", "120s");
    }

    private static void assertDone(KvRun.Result result) {
        assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
    }

    @Test
    void archive_saysWhenItFails_isRememberedWithItsKey_andRecoversALostDisk() throws IOException {
        Files.writeString(folder.resolve("key"), "01".repeat(32));
        Files.createFile(folder.resolve("my archive"));
        KvRun withKey = new KvRun(Map.of("LOCKSTEP_ARCHIVE_KEY_FILE", "key"), folder);
        KvRun.Result failing = withKey.run(
                "up", "--client-ports", ports.get(0).toString(), "--wait", "120s", "--archive", "my archive");
        assertThat(failing.exitCode()).isEqualTo(1);
        assertThat(failing.err()).contains("the archive fails at node1: it is a file");
        assertThat(kv.run("status").err()).contains("the archive fails at node1");
        assertThat(kv.run("up", "--archive", "other").err()).contains("run \"kv down\" first");
        assertThat(kv.run("up", "--archive-key-file", "").err()).contains("run \"kv down\" first");
        assertThat(kv.run("down").err()).contains("may lack the last changes");
        Files.delete(folder.resolve("my archive"));
        assertDone(kv.run("up", "--wait", "120s"));
        assertDone(kv.run("put", "k", "v"));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> kv.run("archive", "status", "my archive").out().contains("(revision 2)"));
        assertDone(kv.run("down"));
        Files.move(folder.resolve(".lockstep/node1/data"), folder.resolve("lost"));

        assertThat(kv.run("archive", "verify", "my archive").err()).contains("it is encrypted");
        Files.writeString(folder.resolve("other key"), "02".repeat(32));
        assertThat(kv.run("archive", "status", "my archive", "--archive-key-file", "other key")
                        .err())
                .contains("add that key");
        assertDone(withKey.run("recover", "--archive", "my archive", "--at", "latest", "--yes"));

        assertDone(kv.run("up", "--wait", "120s"));
        assertThat(kv.run("get", "k").out()).isEqualTo("k\nv\n");
    }

    @Test
    void archiveWithHistory_stopsAClusterThatLostItsDisks_butNotOneThatWasWiped() throws IOException {
        String[] up = {"up", "--client-ports", ports.get(0).toString(), "--wait", "120s", "--archive", "archive"};
        assertDone(kv.run(up));
        assertDone(kv.run("put", "k", "v"));
        assertDone(kv.run("down"));
        Files.move(folder.resolve(".lockstep/node1"), folder.resolve("lost"));

        KvRun.Result refused = kv.run(up);

        assertThat(refused.exitCode()).isOne();
        assertThat(refused.err()).contains("has no data", "kv recover");
        assertDone(kv.run("down", "--wipe"));
        assertDone(kv.run(up));
        assertThat(kv.run("get", "k").out()).isEmpty();
    }

    @Test
    void cluster_upWriteKillStartDownUpWipe_keepsWhatWasWritten() throws IOException {
        KvRun.Result first = up();
        assertDone(first);
        assertThat(first.out())
                .contains("node1 starts", "node3 serves", "Next: kv put")
                .endsWith("See it in the browser: kv console\n");
        assertThat(kv.run("status").err()).as("a new cluster has no upgrade").doesNotContain("feature level");

        KvRun.Result second = up();
        assertDone(second);
        assertThat(second.out()).contains("already runs");

        assertDone(kv.run("put", "greeting", "hello"));
        for (int port : ports) {
            for (String consistency : new String[] {"linearizable", "stale"}) {
                KvRun.Result got =
                        kv.run("get", "greeting", "--endpoints", "127.0.0.1:" + port, "--consistency", consistency);
                assertThat(consistency.equals("stale") || got.out().equals("greeting\nhello\n"))
                        .as(got.out() + got.err())
                        .isTrue();
                assertDone(got);
            }
        }
        dialIsTurned();
        wordsAreTakenAsTheyAre();
        KvRun.Result status = kv.run("status");
        assertDone(status);
        assertThat(status.out()).contains("leader").containsPattern("(?s)follower.*follower");
        assertThat(kv.run("logs", "1").out()).isNotEmpty();

        KvRun.Result killed = kv.run("kill", "leader");
        assertDone(killed);
        assertDone(kv.run("put", "greeting", "again", "--command-timeout", "30s"));
        assertThat(kv.run("status").exitCode()).isEqualTo(1);
        assertDone(kv.run("start", "all", "--wait", "120s"));
        for (int port : ports) {
            assertThat(kv.run("get", "greeting", "--print-value-only", "--endpoints", "127.0.0.1:" + port)
                            .out())
                    .isEqualTo("again\n");
        }
        KvRun.Result hashes = kv.run("endpoint", "hashkv", "--cluster");
        assertDone(hashes);
        assertThat(hashes.out().lines().map(line -> line.split(", ")[1]).distinct())
                .as(hashes.out())
                .hasSize(1);

        assertDone(kv.run("kill", "1"));
        assertDone(kv.run("kill", "2"));
        // If the one that is left led, it takes a moment to notice that it no longer does; a write until then is
        // unknown.
        await().atMost(Duration.ofSeconds(30))
                .until(() -> kv.run("status").out().contains("no leader"));
        KvRun.Result refused = kv.run("put", "greeting", "lost", "--command-timeout", "30s");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err())
                .contains("etcdserver: no leader: 2 of 3 endpoints cannot be reached (127.0.0.1:" + ports.get(0))
                .contains("a majority of the members must run");
        assertThat(refused.err().lines()).hasSize(1);
        assertThat(kv.run("get", "greeting", "--print-value-only", "--consistency", "stale")
                        .out())
                .isEqualTo("again\n");

        assertDone(kv.run("down"));
        assertThat(kv.run("status").out()).contains("stopped: kv start 1");
        assertDone(up());
        assertThat(kv.run("get", "greeting", "--print-value-only").out()).isEqualTo("again\n");

        KvRun.Result wiped = kv.run("down", "--wipe");
        assertDone(wiped);
        assertThat(folder.resolve(".lockstep")).doesNotExist();
    }

    private String succeed(String line) {
        KvRun.Result result = kv.run(line.split(" "));
        assertDone(result);
        return result.out() + result.err();
    }

    private String refusal(String line) {
        KvRun.Result result = kv.run(line.split(" "));
        assertThat(result.exitCode()).as(result.out()).isNotZero();
        assertThat(result.err()).hasLineCount(1);
        return result.err();
    }

    @Test
    void cut_showsTheTrade_addsUp_andLastsUntilHealOrDown() throws IOException {
        assertDone(up());
        String get = "get greeting --node 1";
        String patiently = " --command-timeout 30s";
        impossibleCutsChangeNothing();

        succeed("put greeting hello" + patiently);
        assertThat(succeed("cut n1")).startsWith("node1 is cut off from node2 and node3\n");
        assertThat(succeed("status")).contains("no leader; cut off from node2 and node3");
        assertThat(refusal("put greeting goodbye --ack all" + patiently))
                .containsPattern("no answer from .*node1.*: the write is committed, .* not reported it: \\p{XDigit}+");
        assertThat(succeed(get + " --consistency stale --show-staleness"))
                .containsPattern(
                        "hello\nat most \\d+ ms stale \\(served stale by member \\p{XDigit}+ at revision 2\\) on node1");
        assertThat(succeed(get.replace("get", "history") + " --consistency stale"))
                .contains("hello")
                .doesNotContain("goodbye");
        assertThat(refusal("cut 1 --delay 100ms")).contains("run \"kv heal\" first");

        succeed("kill 1");
        assertThat(succeed("start 1 --wait 120s")).contains("node1 runs, but is still cut off");
        assertThat(refusal(get)).contains("etcdserver: no leader", "reaches no majority", "--consistency stale");
        assertThat(refusal(get + " --at 1s")).contains("finding a time needs a majority");
        assertThat(succeed("cut leader")).contains("no side has a majority");
        assertThat(refusal("recover --dry-run")).contains("run \"kv heal\" first");
        assertThat(refusal("cut leader")).contains("no node leads");
        assertThat(succeed("up")).contains("with cut or slow links");
        succeed("heal");
        assertThat(succeed(get + " --consistency stale")).contains("goodbye");

        pausedNodeFollowsLater();

        // The commands need no user, and still wait for the cluster.
        succeed("user add root:top" + patiently);
        succeed("auth enable" + patiently);
        succeed("cut 1");
        KvRun root = new KvRun(Map.of("LOCKSTEP_USER", "root:top"), folder);
        assertThat(root.run("status").out()).contains("no log-in without a majority; cut off");
        succeed("auth disable --user root:top" + patiently);
        succeed("heal");
        assertThat(succeed(get + " --consistency stale")).contains("goodbye");

        assertThat(succeed("cut 2 --delay 10s")).contains("may time out");
        assertThat(succeed("cut 3")).contains("may time out").doesNotContain("a leader");
        succeed("heal");
        replacedNodeIsToBeStarted();

        succeed("cut 2");
        String second =
                succeed("member list" + patiently).replaceAll("(?s).*\\b(\\p{XDigit}+), started, node2.*", "$1");
        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> succeed("member remove " + second + patiently));
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(refusal("cut 2")).contains("voters were added or removed"));
        succeed("down");
        assertThat(succeed("heal")).startsWith("nothing to heal");
        assertThat(refusal("cut 1")).contains("no node runs");
    }

    private void replacedNodeIsToBeStarted() {
        succeed("kill node3");
        assertThat(succeed("recover --command-timeout 30s"))
                .contains("start it with \"kv start node3\", or", "--lost node3");
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> succeed("recover --lost 3 --yes --command-timeout 30s"));
        LinkFaultFiles files = new LinkFaultFiles(folder.resolve(".lockstep"), 3);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> files.receipt(0).orElseThrow().hasOtherVoters());

        assertThat(refusal("cut 2")).contains("run \"kv start 3\"").doesNotContain("--wipe");
        assertThat(succeed("recover --command-timeout 30s"))
                .contains("has not joined yet: start it with \"kv start node3\"")
                .doesNotContain("--lost");
        succeed("start 3 --wait 120s");
        await().atMost(Duration.ofSeconds(60))
                .until(() -> !files.receipt(0).orElseThrow().hasOtherVoters());
    }

    private void impossibleCutsChangeNothing() throws IOException {
        assertThat(refusal("cut 1 nod2")).contains("there is no node \"nod2\"");
        assertThat(refusal("cut 1 n2 node3")).contains("all 3 are named");
        assertThat(refusal("cut 1 --delay 1h")).contains("from 1ms to 10s");
        assertThat(succeed("heal")).startsWith("nothing to heal");
    }

    private void pausedNodeFollowsLater() throws IOException {
        String pid =
                Files.readString(folder.resolve(".lockstep/node3/node.pid")).split(" ")[0];
        new ProcessBuilder("sh", "-c", "kill -STOP " + pid).start().onExit().join();
        await().atMost(Duration.ofSeconds(30))
                .until(() -> kv.run("status").out().contains("paused: kv start 3"));
        assertThat(succeed("cut 3 --delay 20ms"))
                .contains("node3 is on slow links to node1 and node2 (20 ms each way)", "node3 is paused")
                .contains("wait for these links at node3, and elsewhere only while the leader is there");
        assertThat(succeed("start 3")).contains("node3 serves");
    }

    /** Each site has one node, which is enough to test sites. */
    @Test
    void secondSite_followsTheFirst_switchesIsPromotedAndListsWhatWasLost() {
        assertDone(kv.run("up", "--client-ports", ports.get(0).toString(), "--wait", "120s"));
        assertDone(kv.run("put", "greeting", "hello"));

        KvRun.Result up =
                kv.run("up", "--site", "b", "--client-ports", ports.get(1).toString(), "--wait", "120s");
        assertDone(up);
        assertThat(up.out())
                .containsPattern("b follows a: revision 2, 0 behind")
                .contains("Next: ");
        assertThat(kv.run("get", "greeting", "--site", "b").out()).isEqualTo("greeting\nhello\n");
        assertThat(kv.runWithInput("get greeting\nstatus\n", "shell", "--site", "b")
                        .out())
                .startsWith("greeting\nhello\n")
                .contains("127.0.0.1:" + ports.get(1));
        KvRun.Result refused = kv.run("put", "greeting", "x", "--site", "b");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("127.0.0.1:" + ports.get(0)).hasLineCount(1);
        assertThat(kv.run("lag", "--count", "1", "--site", "b").out())
                .containsPattern("a +source .* heard \\d+ ms ago");
        assertThat(kv.run("site", "status").out()).contains("a leads: revision 2", "b follows a: revision 2");

        KvRun.Result switched = kv.run("site", "switch", "--site", "b");
        assertDone(switched);
        assertThat(switched.out()).containsPattern("b leads from revision 2 on; no site accepted writes for \\d+ ms");
        assertDone(kv.run("put", "greeting", "from b", "--site", "b"));
        assertThat(kv.run("get", "greeting", "--print-value-only").out()).isEqualTo("from b\n");
        KvRun.Result verified = kv.run("site", "verify");
        assertDone(verified);
        assertThat(verified.out()).contains("are equal at revision 3");

        // Now b is lost, and a takes over without its last write.
        assertDone(kv.run("kill", "1"));
        assertDone(kv.run("put", "greeting", "never seen by a", "--site", "b"));
        assertDone(kv.run("kill", "1", "--site", "b"));
        assertDone(kv.run("start", "1", "--wait", "120s"));
        KvRun.Result promoted = kv.run("site", "promote");
        assertDone(promoted);
        assertThat(promoted.out()).contains("a leads, in epoch 2");
        assertDone(kv.run("start", "1", "--site", "b", "--wait", "120s"));
        KvRun.Result lost = kv.run("site", "lost", "--site", "b");
        assertDone(lost);
        assertThat(lost.out())
                .isEqualTo("{\"revision\":4,\"type\":\"PUT\",\"key\":\"greeting\",\"value\":\"never seen by a\","
                        + "\"previous_value\":\"from b\"}\n");
        assertThat(kv.run("site", "status", "--site", "b").out()).contains("a has taken over");
        assertDone(kv.run("site", "follow", "a", "--site", "b", "--force"));
        assertDone(kv.run("up", "--site", "b", "--wait", "120s"));
        assertThat(kv.run("get", "greeting", "--site", "b", "--print-value-only")
                        .out())
                .isEqualTo("from b\n");

        assertThat(kv.run("site", "forget", "c").err()).contains("knows no standby \"c\"");
        assertDone(kv.run("site", "forget", "b"));

        assertThat(kv.run("down").out()).contains("site b: stopped 1 node\n", "site a: stopped 1 node\n");
        assertDone(kv.run("down", "--site", "a", "--wipe"));
        assertThat(folder.resolve(".lockstep/sites/b/node1")).exists();
        assertDone(kv.run("down", "--wipe"));
        assertThat(folder.resolve(".lockstep")).doesNotExist();
    }

    @Test
    void secondSite_ofASourceWithUsers_saysWhyItWaits_andFollowsWithTheAdvisedVariables() throws IOException {
        assertDone(kv.run("up", "--client-ports", ports.get(0).toString(), "--wait", "120s"));
        assertDone(kv.run("up", "--site", "b", "--client-ports", ports.get(1).toString(), "--wait", "120s"));
        assertDone(kv.run("user", "add", "root:secret"));
        assertDone(kv.run("auth", "enable"));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> kv.run("site", "status", "--site", "b").out().contains("--site-user"));
        assertDone(kv.run("put", "greeting", "hello", "--user", "root:secret"));

        // On a busy machine, a call may time out meanwhile. That is another problem, which gets another line.
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
            KvRun.Result waiting = kv.run("up", "--site", "b", "--wait", "8s");
            assertThat(waiting.exitCode()).isEqualTo(1);
            assertThat(waiting.err())
                    .containsOnlyOnce("still waiting for site b to catch up")
                    .contains("set LOCKSTEP_SITE_USER and LOCKSTEP_SITE_PASSWORD_FILE");
        });

        Files.writeString(folder.resolve("password"), "secret");
        KvRun advised =
                new KvRun(Map.of("LOCKSTEP_SITE_USER", "root", "LOCKSTEP_SITE_PASSWORD_FILE", "password"), folder);
        assertDone(advised.run("down", "--site", "b"));
        assertDone(advised.run("up", "--site", "b", "--wait", "120s"));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> kv.run("get", "greeting", "--site", "b", "--consistency", "stale", "--user", "root:secret")
                        .out()
                        .equals("greeting\nhello\n"));
        assertThat(kv.run("get", "greeting", "--site", "b", "--consistency", "stale")
                        .out())
                .isEmpty();
    }

    private void dialIsTurned() {
        KvRun.Result all = kv.run("put", "greeting", "everywhere", "--ack", "all");
        assertDone(all);
        assertThat(all.err()).as("no member is missing").isEmpty();
        for (int port : ports) {
            KvRun.Result stale = kv.run(
                    "get",
                    "greeting",
                    "--endpoints",
                    "127.0.0.1:" + port,
                    "--consistency",
                    "stale",
                    "--show-staleness");
            assertThat(stale.out()).isEqualTo("greeting\neverywhere\n");
            assertThat(stale.err()).contains("served stale by member");
        }
        KvRun.Result bounded = kv.run("get", "greeting", "--consistency", "bounded:30s", "--show-staleness");
        assertDone(bounded);
        assertThat(bounded.err()).containsPattern("at most \\d+ ms stale \\(served bounded|not stale \\(served linear");
        KvRun.Result future = kv.run("get", "greeting", "--consistency", "revision:999999");
        assertThat(future.exitCode()).isEqualTo(1);
        assertThat(future.err()).contains("future revision");
        assertThat(kv.run("put", "greeting", "hello", "--ack", "accepted").out())
                .isEqualTo("OK\n");
        KvRun.Result lag = kv.run("lag", "--count", "2", "--interval", "100ms");
        assertDone(lag);
        assertThat(lag.out()).contains("STALENESS", "leader").containsPattern("<= \\d+ ms");
        assertThat(lag.out().lines())
                .as("a header, and two rounds of three members")
                .hasSize(7);
        assertDone(kv.run("put", "greeting", "hello"));
    }

    private void wordsAreTakenAsTheyAre() throws IOException {
        Files.writeString(folder.resolve("ops"), "of a file");
        for (String value : new String[] {"@" + folder.resolve("ops"), "@@alice"}) {
            assertDone(kv.run("put", "owner", value));
            assertThat(kv.run("get", "owner", "--print-value-only").out()).isEqualTo(value + "\n");
        }
        // As the process gets them: one char for each byte.
        String name = new String("jöbs".getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        assertDone(kv.run("snapshot", "save", name));
        assertThat(Files.getPosixFilePermissions(folder.resolve("jöbs")))
                .as("nobody else reads it")
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        Path seen = folder.resolve("seen");
        assertDone(kv.run("lock", name, "--", "sh", "-c", "printf %s \"$ETCD_LOCK_KEY\" > '" + seen + "'"));
        assertThat(seen).content().startsWith("jöbs/");
    }

    @Test
    void up_inAFolderOfSomebodyElse_isRefusedAndChangesNothing() throws IOException {
        Files.writeString(folder.resolve("notes.txt"), "mine");

        KvRun.Result refused = kv.run("up", "--dir", folder.toString());

        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("is not empty", "--dir");
        try (Stream<Path> rest = Files.list(folder)) {
            assertThat(rest.map(path -> path.getFileName().toString())).containsExactly("notes.txt");
        }
    }

    @Test
    void up_portIsTaken_saysHowToFindItsOwnerAndStartsNothing() throws IOException {
        try (ServerSocket taken = new ServerSocket(ports.get(1), 1, InetAddress.getLoopbackAddress())) {
            KvRun.Result result = up();

            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err())
                    .contains("port " + taken.getLocalPort() + ", which node2 needs, is taken")
                    .contains("lsof -i :" + taken.getLocalPort())
                    .contains("--client-ports");
            assertThat(result.err().lines()).hasSize(1);
            assertThat(result.out()).doesNotContain("starts");
        }
    }

    @Test
    void up_otherPortsThanTheClusterHas_isRefused() throws IOException {
        try (ServerSocket taken = new ServerSocket(ports.get(0), 1, InetAddress.getLoopbackAddress())) {
            assertThat(taken.isBound()).isTrue();
            up();
            Files.createDirectory(folder.resolve(".lockstep/node1"));

            KvRun.Result result = kv.run("up", "--client-ports", "1000,1010,1020");

            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err()).contains("kv down --wipe");
        }
    }

    @Test
    void kill_pidFileOfAnotherProcess_killsNobody() throws Exception {
        Process innocent = new ProcessBuilder("sleep", "600").start();
        try (ServerSocket taken = new ServerSocket(ports.get(0), 1, InetAddress.getLoopbackAddress())) {
            assertThat(taken.isBound()).isTrue();
            up();
            Path node = Files.createDirectories(folder.resolve(".lockstep/node1"));
            String bootId =
                    Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
            Files.writeString(node.resolve("node.pid"), innocent.pid() + " 1 " + bootId + "\n");

            KvRun.Result killed = kv.run("kill", "1");

            assertThat(killed.exitCode()).isEqualTo(1);
            assertThat(killed.err()).contains("node1 does not run");
            assertThat(innocent.isAlive()).isTrue();
        } finally {
            innocent.destroyForcibly();
        }
    }

    @Test
    void wipe_foldersOfOthers_stay() throws IOException {
        try (ServerSocket taken = new ServerSocket(ports.get(0), 1, InetAddress.getLoopbackAddress())) {
            assertThat(taken.isBound()).isTrue();
            up();
        }
        Files.writeString(folder.resolve(".lockstep/notes.txt"), "mine");

        assertDone(kv.run("down", "--wipe"));

        try (Stream<Path> rest = Files.list(folder.resolve(".lockstep"))) {
            assertThat(rest.map(path -> path.getFileName().toString())).containsExactly("notes.txt");
        }
        assertThat(kv.run("status").exitCode()).isEqualTo(1);
    }
}
