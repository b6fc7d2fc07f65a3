package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeFlags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Members that generate their certificates, and clients that reach them through unix sockets. */
@Tag("full")
class AutoTlsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Relative, since the path of a socket is limited to about 100 bytes, and a checkout may lie deep. */
    private Path directory;

    @BeforeEach
    void shortPath(@TempDir Path temporary) {
        directory = Path.of("").toAbsolutePath().relativize(temporary);
    }

    private static ServerSocket reserve() throws IOException {
        return new ServerSocket(TestPortAllocator.take(), 1, InetAddress.getLoopbackAddress());
    }

    private static String url(String scheme, ServerSocket reserved) {
        return scheme + "://127.0.0.1:" + reserved.getLocalPort();
    }

    private KvNode start(String name, String more, ServerSocket... reserved) throws IOException {
        NodeFlags flags = new NodeFlags();
        String line = "--auto-tls=true --peer-auto-tls=true --name=" + name + " --data-dir=@"
                + " --listen-client-urls=unix://@.plain,unixs://@.tls " + more;
        new CommandLine(flags)
                .parseArgs(line.replace("@", directory.resolve(name).toString()).split(" "));
        for (ServerSocket socket : reserved) {
            socket.close();
        }
        return KvNode.start(flags.toConfig());
    }

    private String kv(String words) {
        KvRun.Result result = new KvRun(Map.of(), directory.toAbsolutePath()).run(words.split(" "));
        return result.out() + result.err();
    }

    @Test
    void members_withGeneratedCertificates_replicateWhatComesThroughTheirSockets() throws Exception {
        try (ServerSocket first = reserve();
                ServerSocket second = reserve();
                ServerSocket local = reserve()) {
            String cluster = " --initial-cluster=a=" + url("https", first) + ",b=" + url("https", second);
            String both = url("http", local) + "," + url("https", first);
            try (KvNode a = start("a", "--listen-peer-urls=" + both + cluster, first, local);
                    KvNode b = start("b", "--listen-peer-urls=" + url("https", second) + cluster, second)) {
                String plain = "unix://" + directory.resolve("a.plain");
                String secured = " --endpoints unixs://" + directory.resolve("b.tls") + " --cacert ";

                await().atMost(TIMEOUT).until(() -> kv("put k v --endpoints " + plain), "OK\n"::equals);
                await().atMost(TIMEOUT)
                        .until(() -> kv("get k" + secured + "b/fixtures/client/cert.pem"), "k\nv\n"::equals);
                assertThat(kv("get k --command-timeout 1s" + secured + "a/fixtures/client/cert.pem"))
                        .doesNotContain("k\nv");
                assertThat(a.memberId()).isNotEqualTo(b.memberId());
                new Socket(local.getInetAddress(), local.getLocalPort()).close();
                try (KvClient withoutEpoll = KvClient.builder()
                        .endpoints(plain)
                        .nativeTransport(false)
                        .timeout(TIMEOUT)
                        .build()) {
                    assertThat(withoutEpoll
                                    .maintenance()
                                    .status(Endpoint.parse(plain))
                                    .get())
                            .isNotNull();
                }
            }
        }
    }
}
