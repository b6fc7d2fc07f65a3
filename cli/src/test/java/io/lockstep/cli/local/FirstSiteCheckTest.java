package io.lockstep.cli.local;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.cli.KvRun;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.client.ShareOptions;
import io.lockstep.node.boot.ports.TestPortAllocator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kv up --site} connects a further site only to the first site's own nodes. */
final class FirstSiteCheckTest {
    private final List<Integer> ports = List.of(clientPort(), clientPort(), clientPort());
    private final Console console = KvRun.in(Path.of(".")).console();

    @TempDir
    Path root;

    /** Claims a port and the next one, which is the node's peer port. */
    private static int clientPort() {
        int port = TestPortAllocator.take();
        return TestPortAllocator.claim(port + 1) ? port : clientPort();
    }

    private LocalSite second() {
        return new LocalSite(root, "b");
    }

    @BeforeEach
    void describeTwoSites() throws IOException {
        new LocalClusterFile("a", ports).write(root);
        new LocalClusterFile("b", List.of(clientPort())).write(Files.createDirectories(second().directory()));
    }

    @Test
    void share_whileTheFirstSiteIsDown_isRefusedBeforeAnyCall() {
        assertThatThrownBy(() -> new SharingSiteSetup(second(), console).share("carts/", ShareOptions.DEFAULT))
                .hasMessageContaining("site b needs to share with site a, which does not run");
    }

    @Test
    void stoppedNode_isAProblemOnlyIfAnotherServerHasItsPort() throws IOException {
        PidFile.of(ProcessHandle.current().pid())
                .write(Files.createDirectory(root.resolve("node2")).resolve("node.pid"));

        try (ServerSocket _ = new ServerSocket(ports.get(1), 1, InetAddress.getLoopbackAddress())) {
            assertThatCode(() -> StandbySiteSetup.requireSource(second(), "follow", console))
                    .doesNotThrowAnyException();
        }
        try (ServerSocket _ = new ServerSocket(ports.get(0), 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> StandbySiteSetup.requireSource(second(), "follow", console))
                    .hasMessageContaining("port " + ports.get(0) + ", which node1 needs, is taken");
        }
    }
}
