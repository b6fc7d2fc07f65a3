package io.lockstep.node;

import static io.lockstep.node.NamedNodes.TIMEOUT;
import static io.lockstep.node.NamedNodes.put;
import static io.lockstep.node.NamedNodes.served;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.boot.wiring.HostEnvironment;
import io.lockstep.node.boot.wiring.Node;
import io.lockstep.node.boot.wiring.SimulatedPeerFaults;
import io.lockstep.node.boot.wiring.StartupCatchUpWait;
import io.lockstep.node.config.Recovery;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Timeout(300)
class CatchUpAtStartTest {
    @TempDir
    Path folder;

    @Test
    void restartedMember_hasTheWritesThatItMissed_andStillStartsWithoutAMajority() throws Exception {
        try (NamedNodes nodes = new NamedNodes(folder)) {
            nodes.found(Recovery.NONE, "a", "b", "c");
            served(() -> nodes.kv("c").put(put("before")));
            nodes.node("c").close();
            for (int i = 0; i < 200; i++) {
                served(() -> nodes.kv("a").put(put("busy")));
            }
            served(() -> nodes.kv("a").put(put("last")));

            assertThat(hasLastAtOnce(nodes, new StartupCatchUpWait(TIMEOUT, TIMEOUT)))
                    .isTrue();
            nodes.crash("a", "b");
            assertThat(hasLastAtOnce(nodes, StartupCatchUpWait.OF_A_PROCESS)).isTrue();
        }
    }

    private static boolean hasLastAtOnce(NamedNodes nodes, StartupCatchUpWait catchUp) throws Node.NotStarted {
        RangeRequest stale = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("last"))
                .setSerializable(true)
                .build();
        var host = new HostEnvironment(
                (what, cause) -> {}, level -> {}, new SimulatedPeerFaults(), MaintenanceClock.SYSTEM, catchUp);
        try (Node node = Node.start(nodes.settings("c", "a", "b", "c").build(), host)) {
            return KVGrpc.newBlockingStub(node.channel()).range(stale).getCount() == 1;
        }
    }
}
