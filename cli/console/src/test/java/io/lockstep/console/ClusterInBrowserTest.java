package io.lockstep.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.TlsFiles;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class ClusterInBrowserTest {
    @TempDir
    Path folder;

    private void kv(String line) {
        RunningConsole.Ended ended = RunningConsole.kv(folder, line);
        assertThat(ended.exitCode()).as(ended.output()).isZero();
    }

    @Test
    void majority_isLostAndComesBack_andThePageStaysUseful() throws IOException {
        try (Chromium page = new Chromium();
                EmbeddedCluster cluster = EmbeddedCluster.start(3);
                RunningConsole console = new RunningConsole(folder, "console --endpoints " + cluster.endpoint(0))) {
            kv("put greeting hello --ack all --command-timeout 30s --endpoints " + cluster.endpoint(2));
            page.open(console.link()).sees("Healthy").counts(".node", 3).counts(".site button", 0);
            page.sees("Up to 2 s is normal").photograph("healthy");

            cluster.kill(0); // the only member that the user named
            cluster.pause(1);
            page.sees("Voters that answer: 1 of 3", "n1 does not answer", "n2 does not answer")
                    .photograph("outage");
            page.click("What to do").sees("There is no leader", "kv endpoint status -w table --endpoints 127.0.0.1:");
            page.click("Data")
                    .sees("You see one member's copy, which may be up to")
                    .click("greeting")
                    .seesIn(".value", "hello");
            page.click("Edit").type("Value", "back").click("Save").seesIn("form", "nothing was changed");

            cluster.recover();
            page.sees("Healthy").click("Save").sees("Version 2");
        }
    }

    @Test
    void editor_thatIsOpenWhileTheMajorityIsLost_keepsItsText_andSavesItOnce() {
        try (Chromium page = new Chromium();
                EmbeddedCluster cluster = EmbeddedCluster.start(3);
                RunningConsole console = new RunningConsole(folder, "console --endpoints " + cluster.endpoint(0))) {
            String at = " --command-timeout 30s --endpoints " + String.join(",", cluster.endpoints());
            kv("put greeting hello --ack all" + at);
            page.open(console.link())
                    .sees("Healthy")
                    .click("Data")
                    .click("greeting")
                    .click("Edit")
                    .type("Value", "mine");

            int leader = cluster.awaitLeader();
            cluster.kill(leader);
            cluster.kill((leader + 1) % 3);
            page.sees("There is no leader, so changes fail").click("Save").seesIn("form", "nothing was changed");

            cluster.recover();
            page.sees("Healthy")
                    .click("Save")
                    .seesIn(".value:not(.diff)", "mine")
                    .counts(".version", 2);
            assertThat(RunningConsole.kv(folder, "get greeting --print-value-only" + at)
                            .output())
                    .isEqualTo("mine\n");
        }
    }

    @Test
    void cluster_thatIsReplacedUnderAnOpenEditor_isNamed_andNeitherTextIsLost() {
        String url = "http://127.0.0.1:" + freePorts(1).get(0);
        Function<String, KvNode> start = name -> KvNode.start(NodeConfig.embedded(folder.resolve(name))
                .memberOf("n1", Map.of("n1", "http://127.0.0.1:" + freePorts(1).get(0)), name)
                .clientUrls(url)
                .build());
        try (Chromium page = new Chromium();
                KvNode first = start.apply("first");
                RunningConsole console = new RunningConsole(folder, "console --endpoints " + url)) {
            kv("put greeting hello --command-timeout 30s --endpoints " + url);
            page.open(console.link())
                    .sees("Healthy")
                    .click("Data")
                    .click("greeting")
                    .click("Edit")
                    .type("Value", "mine");
            first.leave();

            try (KvNode _ = start.apply("second")) {
                kv("put greeting unseen --command-timeout 30s --endpoints " + url);

                page.sees("another cluster has taken over", "your unsaved text")
                        .click("Save")
                        .sees("Somebody else has changed");
                page.click("Replace it with my text").sees("- unseen", "+ mine");
            }
        }
    }

    @Test
    void authAndTls_workAsForEveryCommand_andPermissionsHold() {
        kv("certs");
        Path certs = folder.resolve("certs");
        NodeConfig config = NodeConfig.embedded(folder.resolve("data"))
                .clientUrls("https://127.0.0.1:0")
                .clientTls(new TlsFiles(
                        certs.resolve("server.crt"), certs.resolve("server.key"), Optional.of(certs.resolve("ca.crt"))))
                .build();
        try (Chromium page = new Chromium();
                KvNode node = KvNode.start(config)) {
            String at =
                    " --endpoints 127.0.0.1:" + node.clientAddresses().get(0).getPort()
                            + " --cacert certs/ca.crt --cert certs/client.crt --key certs/client.key --command-timeout 30s";
            Stream.of(
                            "put app/name shop",
                            "put app/session open --ttl 1h",
                            "put secret/session open --ttl 2h",
                            "user add root:top",
                            "user add reader:sesame",
                            "role add app",
                            "role grant-permission app read app/ --prefix",
                            "user grant-role reader app",
                            "auth enable")
                    .forEach(line -> kv(line + at));

            assertThat(RunningConsole.kv(folder, "console --user reader:wrong" + at)
                            .output())
                    .contains("authentication failed");
            try (RunningConsole console = new RunningConsole(folder, "console --user reader:sesame" + at)) {
                page.open(console.link()).sees("Healthy").seesIn("[data-label=Calls]", "/s");
                page.click("Data")
                        .sees("permission denied: choose a prefix")
                        .type("Prefix", "app/")
                        .click("Go")
                        .click("name")
                        .seesIn(".value", "shop");
                page.click("Edit").click("Save").sees("permission denied").click("Cancel");
                page.click("Leases and locks")
                        .sees("permission denied: choose a prefix")
                        .type("Prefix", "app/")
                        .click("Show leases")
                        .seesIn("[data-label='Time left']", " s of 3,6");
                assertThat(page.text("[data-label=Keys]")).isEqualTo("app/session");
                page.click("Consistency")
                        .type("Key", "app/name")
                        .click("Read")
                        .sees("= shop", "--cacert certs/ca.crt", "--user reader");

                assertThat(page.text("body") + console.update()).doesNotContain("sesame");
            }
        }
    }

    @Test
    void sevenMembersAndAStandby_areFoundFromOneEndpoint() throws IOException {
        List<KvNode> nodes = new ArrayList<>();
        try (Chromium page = new Chromium();
                EmbeddedCluster standby = EmbeddedCluster.start(3)) {
            List<Integer> ports = startSeven(nodes);
            String first = "127.0.0.1:" + ports.get(0);
            page.eventually(() -> kv("put greeting hello --endpoints " + first));
            page.eventually(() -> kv("site follow " + first + " --endpoints " + standby.endpoint(0)));
            nameSite("paris", ports);
            nameSite(
                    "tokyo",
                    standby.endpoints().stream()
                            .map(url -> URI.create(url).getPort())
                            .toList());

            try (RunningConsole console = new RunningConsole(folder, "console --read-only --endpoints " + first)) {
                page.open(console.link())
                        .sees("Healthy", "7 members", "Standby", "paris → tokyo all keys", "Read-only")
                        .counts("line.up", 6 + 2);
                // The first member's bound in the table, and then in the chart's legend.
                String bounds =
                        "tr:first-child [data-label=Staleness], .charts > :first-child li:first-child .chart-value";
                page.eventually(() -> assertThat(page.text(bounds)).matches("≤ (\\d+ ms) \\1"));
                KvNode victim = nodes.stream()
                        .skip(1)
                        .filter(node -> !node.isLeader())
                        .findFirst()
                        .orElseThrow();
                victim.faults().cutOff(nodes.stream().map(KvNode::memberId).collect(Collectors.toSet()));
                page.eventually(() -> {
                    kv("put greeting again --endpoints " + first);
                    assertThat(page.text("[data-label=Staleness]")).containsPattern("≤ ([2-9]\\d|\\d{3})(\\.\\d)? s");
                });
                page.sees("has no contact with the leader")
                        .counts("line.down", 1)
                        .seesIn("[data-label=Latency]", "s")
                        .hide(".members th:last-child, [data-label=Version]")
                        .photograph("cluster");

                page.click("Site tokyo").sees("Members of site tokyo");
                page.eventually(() -> assertThat(page.text("[data-label=Lag]")).isEqualTo("0 0 0"));
                nodes.forEach(node -> node.faults().crash());
                page.sees("No member answers")
                        .seesIn("[data-label=Lag]", "unknown unknown unknown")
                        .seesIn(".site .badge.warn", "Standby, may lack writes");
            }
        } finally {
            nodes.forEach(node -> node.faults().crash());
        }
    }

    private void nameSite(String name, List<Integer> clientPorts) throws IOException {
        new LocalClusterFile(name, clientPorts)
                .write(Files.createDirectories(
                        new LocalSite(folder.resolve(LocalClusterFile.FOLDER), name).directory()));
    }

    /** Returns the client ports. An embedded cluster has at most five members. */
    private List<Integer> startSeven(List<KvNode> nodes) {
        List<Integer> ports = freePorts(14);
        Map<String, String> peers = new LinkedHashMap<>();
        IntStream.range(0, 7).forEach(n -> peers.put("n" + (n + 1), "http://127.0.0.1:" + ports.get(7 + n)));
        for (String name : peers.keySet()) {
            nodes.add(KvNode.start(NodeConfig.embedded(folder.resolve(name))
                    .memberOf(name, peers, "seven")
                    .clientUrls("http://127.0.0.1:" + ports.get(nodes.size()))
                    .timing(Duration.ofMillis(200), Duration.ofSeconds(2))
                    .build()));
        }
        return ports.subList(0, 7);
    }

    /** These ports are below those of embedded clusters, and below those that the kernel assigns. */
    private static List<Integer> freePorts(int count) {
        return Stream.generate(TestPortAllocator::take).limit(count).toList();
    }
}
