package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;

import io.lockstep.node.KvNode;
import io.lockstep.node.base.relay.TcpRelay;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeFlags;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * A single node whose port serves both TLS and plain text, behind a relay that records all traffic. The node advertises
 * the relay's address, and has TLS settings and root's password for other sites.
 */
final class RecordedSite implements AutoCloseable {
    static final String PASSWORD = "tulip-tulip-7";

    private static final char TLS_HANDSHAKE = 22;

    private final Path folder;
    private final String name;
    private final int port = TestPortAllocator.take();
    private final String peerUrl = "http://127.0.0.1:" + TestPortAllocator.take();

    /** One for each direction of each connection. The relay's threads write them, and the test reads them. */
    private final List<StringBuffer> streams = new CopyOnWriteArrayList<>();

    private final TcpRelay relay;
    private Optional<KvNode> node = Optional.empty();

    /** @param folder has the files {@code ca.crt}, {@code node.crt}, {@code node.key} and {@code password} */
    RecordedSite(Path folder, String name) throws IOException {
        this.folder = folder;
        this.name = name;
        InetAddress loopback = InetAddress.getLoopbackAddress();
        this.relay = new TcpRelay(
                new InetSocketAddress(loopback, TestPortAllocator.take()),
                new InetSocketAddress(loopback, port),
                accepted -> Optional.of(new TcpRelay.Gates(recorder(), recorder())));
    }

    private TcpRelay.Gate recorder() {
        StringBuffer stream = new StringBuffer();
        streams.add(stream);
        return new TcpRelay.Gate() {
            @Override
            public void pass(int bytes) {}

            @Override
            public void observe(byte[] buffer, int count) {
                stream.append(new String(buffer, 0, count, ISO_8859_1));
            }
        };
    }

    /** Returns the flags that a restore shares with the node. */
    String identity() {
        return "--name " + name + " --data-dir " + folder.resolve(name) + " --initial-advertise-peer-urls " + peerUrl
                + " --initial-cluster " + name + "=" + peerUrl;
    }

    /** Starts the node, and waits until it advertises the relay's address with each of these schemes. */
    RecordedSite start(String... schemes) {
        String advertised = String.join(
                ",", Stream.of(schemes).map(each -> each + "://" + recorded()).toList());
        String line = identity() + " --listen-peer-urls " + peerUrl
                + " --listen-client-urls https://" + direct() + ",http://" + direct()
                + " --advertise-client-urls " + advertised
                + " --cert-file " + folder.resolve("node.crt") + " --key-file " + folder.resolve("node.key")
                + " --site-cacert " + folder.resolve("ca.crt")
                + " --site-user root --site-password-file " + folder.resolve("password") + " --bcrypt-cost 4";
        NodeFlags flags = new NodeFlags();
        new CommandLine(flags).parseArgs(line.split(" ", -1));
        node = Optional.of(KvNode.start(flags.toConfig()));
        await().atMost(Duration.ofSeconds(60))
                .until(() -> KvRun.in(folder)
                        .runLine("member list --user root:" + PASSWORD + " --endpoints " + direct())
                        .out()
                        .contains(recorded()));
        return this;
    }

    /** Returns the relay's address, without a scheme. */
    String recorded() {
        return "127.0.0.1:" + relay.port();
    }

    /** Returns the node's own address, without a scheme. */
    String direct() {
        return "127.0.0.1:" + port;
    }

    /** Returns all that has passed the relay without TLS. */
    String plainText() {
        return String.join(
                "",
                streams.stream()
                        .map(StringBuffer::toString)
                        .filter(stream -> !stream.isEmpty() && stream.charAt(0) != TLS_HANDSHAKE)
                        .toList());
    }

    boolean wasCalled() {
        return !streams.isEmpty();
    }

    @Override
    public void close() {
        node.ifPresent(KvNode::close);
        relay.abort();
    }
}
