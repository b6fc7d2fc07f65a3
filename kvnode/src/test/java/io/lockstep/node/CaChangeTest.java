package io.lockstep.node;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.KVGrpc;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.TlsFiles;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows "Changing the CA" in docs/operate/security.md, with a client that reads its files only when it starts. */
@Tag("full")
@Tag("tls")
class CaChangeTest {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** A node needs a second to read its files, and one and a half more to close the connections that it distrusts. */
    private static final Duration SETTLING = Duration.ofSeconds(3);

    @TempDir
    Path directory;

    private final Map<String, String> peers = NAMES.stream()
            .collect(Collectors.toMap(name -> name, _ -> "https://127.0.0.1:" + TestPortAllocator.take()));
    private final List<KvNode> nodes = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        nodes.forEach(KvNode::close);
    }

    @Test
    void steps_inTheManualsOrder_failNoCallAndLeaveOnlyTheNewCa() throws Exception {
        List<String> steps = printedSteps();
        TestCa old = new TestCa("old");
        TestCa next = new TestCa("next");
        trust(old);
        certify(old);
        NAMES.forEach(name -> nodes.add(start(name)));
        SslContext client = clientFiles(old, old);
        List<ManagedChannel> connected = connect(client);
        connected.forEach(channel -> await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> put(channel)));

        assertThat(steps).hasSize(4);
        for (String step : steps) {
            if (step.startsWith("Add the new CA to the CA files of every node")) {
                trust(old, next);
            } else if (step.startsWith(
                    "Give every client both CAs and a certificate from the new CA, and restart it")) {
                connected.forEach(ManagedChannel::shutdownNow);
                client = clientFiles(next, old, next);
                connected = connect(client);
            } else if (step.startsWith("Replace the nodes' certificates")) {
                certify(next);
            } else {
                assertThat(step).startsWith("Remove the old CA");
                trust(next);
            }
            long endNanos = System.nanoTime() + SETTLING.toNanos();
            while (System.nanoTime() - endNanos < 0) {
                connected.forEach(CaChangeTest::put);
                TimeUnit.MILLISECONDS.sleep(50);
            }
            connect(client).forEach(CaChangeTest::put); // as after any break of its connections
        }

        for (ManagedChannel outdated : connect(clientFiles(old, old, next))) {
            assertThatThrownBy(() -> put(outdated)).isInstanceOf(StatusRuntimeException.class);
        }
        nodes.removeLast().close();
        nodes.add(start(NAMES.getLast()));
        ManagedChannel restarted = connect(clientFiles(next, next)).getLast();
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> put(restarted));
    }

    private static List<String> printedSteps() throws Exception {
        String page = Files.readString(Path.of("..", "docs", "operate", "security.md"));
        return page.split("\n### Changing the CA\n", -1)[1]
                .split("\n#", -1)[0]
                .lines()
                .filter(line -> line.matches("\\d\\. .*"))
                .map(line -> line.substring("1. ".length()))
                .toList();
    }

    private void trust(TestCa... authorities) throws Exception {
        TestCa.write(
                directory.resolve("ca.crt"),
                List.of(authorities).stream()
                        .map(ca -> TestCa.pem(ca.certificate()))
                        .collect(Collectors.joining()));
    }

    private void certify(TestCa ca) throws Exception {
        ca.issue("node").writeTo(directory.resolve("node.crt"), directory.resolve("node.key"));
    }

    private KvNode start(String name) {
        TlsFiles files = new TlsFiles(
                directory.resolve("node.crt"), directory.resolve("node.key"), Optional.of(directory.resolve("ca.crt")));
        return KvNode.start(NodeConfig.embedded(directory.resolve(name))
                .memberOf(name, peers, "ca-change")
                .timing(Duration.ofMillis(100), Duration.ofSeconds(5))
                .clientUrls("https://127.0.0.1:0")
                .clientTls(files)
                .peerTls(files)
                .build());
    }

    private static SslContext clientFiles(TestCa issuer, TestCa... trusted) throws Exception {
        TestCa.Issued own = issuer.issue("client");
        return GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .trustManager(List.of(trusted).stream().map(TestCa::certificate).toList())
                .keyManager(own.key(), own.certificate())
                .build();
    }

    private List<ManagedChannel> connect(SslContext files) {
        List<ManagedChannel> opened = nodes.stream()
                .map(node -> NettyChannelBuilder.forAddress(
                                "127.0.0.1", node.clientAddresses().getFirst().getPort())
                        .sslContext(files)
                        .disableRetry()
                        .build())
                .toList();
        channels.addAll(opened);
        return opened;
    }

    private static void put(ManagedChannel channel) {
        KVGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS).put(putRequest("k"));
    }
}
