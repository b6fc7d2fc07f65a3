package io.lockstep.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.MemberAddRequest;
import io.lockstep.api.MemberListRequest;
import io.lockstep.cli.KvRun;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.boot.wiring.HostEnvironment;
import io.lockstep.node.boot.wiring.Node;
import io.lockstep.node.boot.wiring.SimulatedPeerFaults;
import io.lockstep.node.boot.wiring.StartupCatchUpWait;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class CatchingUpStatusTest {
    @Test
    void member_isCatchingUp_statusSaysSo_andWritesGoToAnother(@TempDir Path folder) throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.builder(1).start()) {
            String url = "http://127.0.0.1:" + TestPortAllocator.take();
            var members = ClusterGrpc.newBlockingStub(cluster.channel(0));
            String first = members.memberList(MemberListRequest.getDefaultInstance())
                    .getMembers(0)
                    .getPeerURLs(0);
            long id = members.memberAdd(
                            MemberAddRequest.newBuilder().addPeerURLs(url).build())
                    .getMember()
                    .getID();
            cluster.node(0).faults().cutOff(Set.of(id));
            NodeConfig config = NodeConfig.embedded(folder.resolve("new"))
                    .memberOf("new", Map.of("first", first, "new", url), "token")
                    .joining()
                    .build();
            var wait = new StartupCatchUpWait(Duration.ofMinutes(5), Duration.ZERO);
            var host = new HostEnvironment(
                    (what, cause) -> {}, level -> {}, new SimulatedPeerFaults(), MaintenanceClock.SYSTEM, wait);

            try (Node node = Node.start(config, host)) {
                String endpoint =
                        "--endpoints=127.0.0.1:" + node.clientAddresses().get(0).getPort();
                KvRun kv = KvRun.in(folder);
                assertThat(kv.run("endpoint", "status", "--command-timeout=30s", endpoint)
                                .err())
                        .contains("the member is catching up");
                assertThat(kv.run("get", "key", "--command-timeout=30s", endpoint)
                                .err())
                        .contains("the member is catching up");
                assertThat(kv.run("recover", "--command-timeout=30s", endpoint).err())
                        .contains("the member is catching up", "If a majority is down");
                assertThat(kv.run("put", "key", "value", "--command-timeout=30s", endpoint + "," + cluster.endpoint(0))
                                .out())
                        .isEqualTo("OK\n");
            }
        }
    }
}
