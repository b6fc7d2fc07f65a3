package io.lockstep.node.boot.ports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.node.KvNode;
import io.lockstep.node.NodeStartException;
import io.lockstep.node.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class PortAvailabilityCheckTest {
    @TempDir
    Path directory;

    private ServerSocket other;

    @BeforeEach
    void takePort() throws IOException {
        other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void freePort() throws IOException {
        other.close();
    }

    private NodeConfig config(String client, String peer) {
        return NodeConfig.embedded(directory.resolve("data"))
                .clientUrls(client)
                .memberOf("n", Map.of("n", peer), "t")
                .build();
    }

    @Test
    void node_whosePortIsTaken_saysSoInOneLineBeforeItBegins() {
        String taken = "127.0.0.1:" + other.getLocalPort();
        assertThatThrownBy(() -> KvNode.start(config("http://" + taken, "http://127.0.0.1:1")))
                .isInstanceOf(NodeStartException.class)
                .hasMessage(
                        "can't listen for clients on " + taken + ": another program has the port (\"ss -ltnp\" shows"
                                + " which); stop it, or choose another port");
        assertThatThrownBy(() -> KvNode.start(config("http://127.0.0.1:0", "http://" + taken)))
                .hasMessageStartingWith("can't listen for the other members on " + taken + ": another program has");
        assertThat(directory.resolve("data/state")).doesNotExist();
    }

    @Test
    void addressOfAnotherMachine_isToldAsSuch() {
        // Reserved for examples, so no machine has it; nothing is sent.
        assertThatThrownBy(() -> PortAvailabilityCheck.require(config("http://192.0.2.1:2379", "http://127.0.0.1:1")))
                .hasMessage(
                        "can't listen for clients on 192.0.2.1:2379: this machine has no such address; give one that it"
                                + " has, or 0.0.0.0 for all");
    }

    @Test
    void onePortForClientsAndMembers_isRefused() throws IOException {
        String free = "http://127.0.0.1:" + other.getLocalPort();
        other.close();
        assertThatThrownBy(() -> PortAvailabilityCheck.require(config(free, free)))
                .hasMessageContaining("the other members");
    }

    @Test
    void port_onOneAddressAndOnAll_namesTheOtherSetting() {
        int port = TestPortAllocator.take();

        assertThatThrownBy(() ->
                        PortAvailabilityCheck.require(config("http://0.0.0.0:" + port, "http://127.0.0.1:" + port)))
                .hasMessageContaining("--listen-client-urls already uses this address");
    }
}
