package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseKeepAliveRequest;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.node.base.relay.TcpRelay;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeFlags;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Three nodes, each with a relay in front of its peer port. */
@Tag("full")
final class BlockedLeaderTest {
    private static final List<String> NAMES = List.of("a", "b", "c");

    private final Map<String, TcpRelay> relays = new HashMap<>();
    private NamedNodes nodes;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        nodes = new NamedNodes(folder);
        for (String name : NAMES) {
            startBehindRelay(name);
        }
        nodes.awaitMembers("a", "a", "b", "c");
    }

    @AfterEach
    void stop() {
        nodes.crash("a", "b", "c");
        nodes.close();
        relays.values().forEach(TcpRelay::abort);
    }

    /** The lease has 2 s left when the port closes, and the leader hands over after 2.6 s. */
    @Test
    void leader_whosePortRefusesConnections_handsOverAndEndsNoRenewedLease() throws InterruptedException {
        String leader = NamedNodes.served(
                () -> NAMES.stream().filter(this::leads).findAny().orElseThrow());
        List<String> others =
                NAMES.stream().filter(name -> !name.equals(leader)).toList();
        long lease = LeaseGrpc.newBlockingStub(nodes.node(others.get(0)).channel())
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3).build())
                .getID();
        Thread.sleep(1_000);

        relays.get(leader).abort();

        assertThat(NamedNodes.served(() -> renew(others.get(0), lease)))
                .as("the TTL")
                .isEqualTo(3);
        others.forEach(name -> nodes.put(name, "key"));
        assertThat(others).anyMatch(this::leads);
    }

    private void startBehindRelay(String name) throws IOException {
        int port = TestPortAllocator.take();
        TcpRelay.Gates open = new TcpRelay.Gates(bytes -> {}, bytes -> {});
        relays.put(
                name,
                new TcpRelay(
                        new InetSocketAddress(
                                "127.0.0.1", URI.create(nodes.url(name)).getPort()),
                        new InetSocketAddress("127.0.0.1", port),
                        accepted -> Optional.of(open)));
        NodeFlags flags = new NodeFlags();
        new CommandLine(flags)
                .parseArgs(
                        "--name=" + name,
                        "--data-dir=" + nodes.directory(name),
                        "--listen-client-urls=http://127.0.0.1:0",
                        "--listen-peer-urls=http://127.0.0.1:" + port,
                        "--initial-advertise-peer-urls=" + nodes.url(name),
                        "--initial-cluster="
                                + NAMES.stream()
                                        .map(each -> each + "=" + nodes.url(each))
                                        .collect(Collectors.joining(",")),
                        "--election-timeout=2000");
        nodes.start(flags.toConfig());
    }

    private boolean leads(String name) {
        StatusResponse status =
                MaintenanceGrpc.newBlockingStub(nodes.node(name).channel()).status(StatusRequest.getDefaultInstance());
        return status.getLeader() == status.getHeader().getMemberId();
    }

    private long renew(String name, long lease) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS);
        return ClientCalls.blockingUnaryCall(
                        nodes.node(name).channel().newCall(LeaseGrpc.getLeaseKeepAliveMethod(), options),
                        LeaseKeepAliveRequest.newBuilder().setID(lease).build())
                .getTTL();
    }
}
