package io.lockstep.node.boot.ports;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class TestPortAllocatorTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @Test
    void claim_portThatAnotherProcessClaimsOrListensOn_isRefused() throws IOException {
        try (DatagramSocket claimed = new DatagramSocket(0, LOOPBACK);
                ServerSocket listening = new ServerSocket(0, 1, LOOPBACK)) {
            assertThat(TestPortAllocator.claim(claimed.getLocalPort())).isFalse();
            assertThat(TestPortAllocator.claim(listening.getLocalPort())).isFalse();
        }
    }

    @Test
    void portOfAStoppedNode_isClaimedUntilItsClusterCloses() {
        int port;
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1)) {
            port = URI.create(cluster.endpoint(0)).getPort();
            cluster.stop(0);
            assertThat(TestPortAllocator.claim(port)).isFalse();
        }
        assertThat(TestPortAllocator.claim(port)).isTrue();
    }
}
