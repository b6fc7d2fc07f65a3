package io.lockstep.node.age;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.boot.wiring.HostEnvironment;
import io.lockstep.node.boot.wiring.Node;
import io.lockstep.node.boot.wiring.SimulatedPeerFaults;
import io.lockstep.node.boot.wiring.StartupCatchUpWait;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeFlags;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/** A node on the test's calendar. It has the defaults of {@code kv node}, apart from the given flags. */
final class AgingNode implements AutoCloseable {
    final String name;
    final String peerUrl = "http://127.0.0.1:" + TestPortAllocator.take();
    final String clientUrl = "http://127.0.0.1:" + TestPortAllocator.take();

    final Path directory;
    private final SimulatedCalendar calendar;
    private final List<Runnable> jobs = new ArrayList<>();
    private final Queue<String> fatals = new ConcurrentLinkedQueue<>();
    private NodeConfig config;
    private Node node;

    AgingNode(Path directory, SimulatedCalendar calendar) {
        this.name = directory.getFileName().toString();
        this.directory = directory;
        this.calendar = calendar;
    }

    void start(List<AgingNode> cluster, List<String> flags) throws Exception {
        Stream<String> own = Stream.of(
                "--name=" + name,
                "--data-dir=" + directory,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl,
                "--initial-cluster="
                        + cluster.stream()
                                .map(each -> each.name + "=" + each.peerUrl)
                                .collect(Collectors.joining(",")));
        config = CommandLine.populateCommand(
                        new NodeFlags(), Stream.concat(own, flags.stream()).toArray(String[]::new))
                .toConfig();
        startAgain();
    }

    void startAgain() throws Exception {
        jobs.clear();
        var host = new HostEnvironment(
                (what, cause) -> fatals.add(what),
                level -> {},
                new SimulatedPeerFaults(),
                calendar.clock(jobs),
                StartupCatchUpWait.NONE);
        node = Node.start(config, host);
    }

    void catchUp() {
        assertThat(fatals).isEmpty();
        jobs.forEach(Runnable::run);
    }

    boolean leads() {
        return node.isLeader();
    }

    Client client() {
        return new Client(node.channel());
    }

    void crash() {
        node.crash();
    }

    @Override
    public void close() {
        if (node != null) {
            node.leave();
        }
    }
}
