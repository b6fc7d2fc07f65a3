package io.lockstep.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchRuntimeException;

import io.lockstep.node.KvNode;
import io.lockstep.node.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EmbeddedClusterBuilderTest {
    @Test
    void startOnATakenPort_isAReasonToTryOtherPorts(@TempDir Path directory) throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            NodeConfig config = NodeConfig.embedded(directory)
                    .clientUrls("http://127.0.0.1:" + other.getLocalPort())
                    .build();

            assertThat(EmbeddedClusterBuilder.isPortTaken(catchRuntimeException(() -> KvNode.start(config))))
                    .isTrue();
            assertThat(EmbeddedClusterBuilder.isPortTaken(new IllegalStateException("the disk is full")))
                    .isFalse();
        }
    }
}
