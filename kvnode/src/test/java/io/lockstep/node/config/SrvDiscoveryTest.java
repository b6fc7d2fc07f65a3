package io.lockstep.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.NamedNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("full")
class SrvDiscoveryTest {
    private static final SrvDiscovery.Records BROKEN = name -> {
        throw new ConfigException("DNS does not answer");
    };

    @TempDir
    Path folder;

    private NodeConfig config(SrvDiscovery.Records dns, String name, int port, String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "--name=" + name,
                "--data-dir=" + folder.resolve(name),
                "--listen-peer-urls=http://127.0.0.1:" + port,
                "--discovery-srv=example.test"));
        arguments.addAll(List.of(more));
        NodeFlags flags = new NodeFlags(false, dns);
        new CommandLine(flags).parseArgs(arguments.toArray(String[]::new));
        return flags.toConfig();
    }

    /** The second record spells its host otherwise than the member's settings do. */
    @Test
    void members_thatDnsNames_bootstrapOneClusterUnderTheirOwnNames() throws IOException {
        try (NamedNodes nodes = new NamedNodes(folder)) {
            List<String> records = List.of("127.0.0.1:" + port(nodes.url("a")), "localhost:" + port(nodes.url("b")));
            try (SrvServer server = new SrvServer(Map.of("_etcd-server-blue._tcp.example.test", records))) {
                for (String name : List.of("a", "b")) {
                    nodes.start(config(
                            new DnsSrvResolver(server.url()),
                            name,
                            port(nodes.url(name)),
                            "--discovery-srv-name=blue",
                            "--listen-client-urls=" + nodes.url("clients of " + name)));
                }
            }
            nodes.awaitMembers("a", "a", "b");
        }
    }

    private static int port(String url) {
        return HostPort.parse("url", url).port();
    }

    @Test
    void records_withoutThisMember_refuseTheFirstStart() {
        assertThatThrownBy(() -> config(name -> List.of(), "a", 1))
                .hasMessageContaining("needs one SRV record _etcd-server._tcp.example.test")
                .hasMessageContaining("has no records");
        assertThatThrownBy(() -> config(name -> name.contains("-ssl") ? List.of("127.0.0.1:1") : List.of(), "a", 1))
                .hasMessageContaining("has [https://127.0.0.1:1]");
    }

    @Test
    void brokenDns_refusesTheFirstStartOnly() throws IOException {
        assertThatThrownBy(() -> config(BROKEN, "a", 1)).hasMessage("DNS does not answer");
        Files.createFile(Files.createDirectories(folder.resolve("a/state")).resolve("CURRENT"));
        assertThat(config(BROKEN, "a", 1).initialCluster()).isEmpty();
    }

    @Test
    void listOfMembers_nextToDns_isRefused() {
        assertThatThrownBy(() -> config(BROKEN, "a", 1, "--initial-cluster=a=http://127.0.0.1:1"))
                .hasMessageContaining("both name the members");
    }

    @Test
    void domain_thatIsAUrl_isRefused() throws IOException {
        try (SrvServer server = new SrvServer(Map.of())) {
            assertThatThrownBy(() -> new DnsSrvResolver(server.url()).of(server.url() + "/x"))
                    .hasMessageContaining("is not a DNS name");
        }
    }
}
