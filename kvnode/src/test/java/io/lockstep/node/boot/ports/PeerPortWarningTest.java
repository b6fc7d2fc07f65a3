package io.lockstep.node.boot.ports;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.fixtures.TestCa;
import io.lockstep.node.KvNode;
import io.lockstep.node.base.tls.LogLines;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeFlags;
import io.lockstep.node.config.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Tag("full")
class PeerPortWarningTest {
    @TempDir
    Path directory;

    private NodeConfig listeningOn(String host, int port) {
        String url = "http://" + host + ":" + port;
        return NodeConfig.embedded(directory.resolve("data"))
                .clientUrls()
                .memberOf("n", Map.of("n", url), "t")
                .build();
    }

    @Test
    void openPeerPort_thatOthersReach_isToldLoudlyAndOnce() {
        // Any address of this machine that is not the loopback; the name is not asked for more than that.
        assertThat(PortSecurityWarnings.openPeerPort(listeningOn("192.0.2.1", 2380)))
                .hasValueSatisfying(
                        line -> assertThat(line).contains("IS OPEN", "192.0.2.1:2380", "--peer-cert-file", "kv certs"));
    }

    @Test
    void openPeerPort_onTheLoopbackAlone_isNothingToTell() {
        assertThat(PortSecurityWarnings.openPeerPort(listeningOn("127.0.0.1", 2380)))
                .isEmpty();
        assertThat(PortSecurityWarnings.openPeerPort(listeningOn("localhost", 2380)))
                .isEmpty();
    }

    private TlsFiles files(String port, TestCa ca) throws Exception {
        Path folder = Files.createDirectories(directory.resolve(port));
        Path certificate = folder.resolve("x.crt");
        Path key = folder.resolve("x.key");
        ca.issue("n").writeTo(certificate, key);
        return new TlsFiles(certificate, key, Optional.of(ca.writeTo(folder.resolve("ca.crt"))));
    }

    private NodeConfig trusting(TestCa ofClients, TestCa ofPeers) throws Exception {
        return NodeConfig.embedded(directory.resolve("data"))
                .clientUrls("https://127.0.0.1:0")
                .clientTls(files("client", ofClients))
                .memberOf("n", Map.of("n", "https://127.0.0.1:2380"), "t")
                .peerTls(files("peer", ofPeers))
                .build();
    }

    @Test
    void oneAuthorityForBothPorts_isToldByName() throws Exception {
        TestCa everybody = new TestCa("everybody");
        assertThat(PortSecurityWarnings.sharedAuthority(trusting(everybody, everybody)))
                .hasValueSatisfying(
                        line -> assertThat(line).contains("same CA, \"CN=everybody\"", "treated as a member"));
        assertThat(PortSecurityWarnings.sharedAuthority(trusting(everybody, new TestCa("members"))))
                .isEmpty();
    }

    @Test
    void node_onAllAddresses_warnsOnce() throws Exception {
        try (LogLines log = new LogLines(KvNode.class);
                KvNode node = KvNode.start(onAllAddresses())) {
            assertThat(node.memberId()).isNotZero();
            assertThat(log.warnings())
                    .singleElement()
                    .satisfies(line -> assertThat(line).contains("IS OPEN"));
        }
    }

    @Command
    private static final class Holder {
        @Mixin
        NodeFlags flags = new NodeFlags();
    }

    private NodeConfig onAllAddresses() throws IOException {
        int[] ports = {TestPortAllocator.take(), TestPortAllocator.take()};
        Holder holder = new Holder();
        new CommandLine(holder)
                .parseArgs(
                        "--data-dir=" + directory.resolve("data"),
                        "--listen-peer-urls=http://0.0.0.0:" + ports[0],
                        "--initial-advertise-peer-urls=http://127.0.0.1:" + ports[0],
                        "--listen-client-urls=http://127.0.0.1:" + ports[1]);
        return holder.flags.toConfig();
    }

    @Test
    void node_onTheLoopback_startsWithoutAWarningAboutIt() {
        try (LogLines log = new LogLines(KvNode.class);
                KvNode node = KvNode.start(
                        NodeConfig.embedded(directory.resolve("data")).build())) {
            assertThat(node.memberId()).isNotZero();
            assertThat(log.warnings()).isEmpty();
        }
    }
}
