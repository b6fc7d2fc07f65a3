package io.lockstep.node.embedded;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.StatusRequest;
import java.time.Duration;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
final class LoneRestartTest {
    @Test
    void member_startedAloneAfterACrash_showsAllThatItHadApplied_andNothingUncommitted() {
        try (EmbeddedCluster cluster = EmbeddedCluster.builder(3)
                .timing(Duration.ofMillis(100), Elections.LONG_TIMEOUT)
                .start()) {
            int leader = cluster.awaitLeader();
            Calls.put(cluster.channel(leader), "key", "committed");
            long committed = lastLogIndex(cluster.channel(leader));
            cluster.isolate(leader);
            PutRequest onlyInTheLog = putRequest("key");
            Future<?> put = KVGrpc.newFutureStub(cluster.channel(leader)).put(onlyInTheLog);
            await("the write in the leader's log").until(() -> lastLogIndex(cluster.channel(leader)) > committed);
            cluster.kill((leader + 1) % 3);
            cluster.kill((leader + 2) % 3);
            cluster.heal();
            assertThatThrownBy(put::get).hasCauseInstanceOf(StatusRuntimeException.class);

            for (int crash = 0; crash < 2; crash++) {
                cluster.kill(leader);
                cluster.restart(leader);
                assertThat(Calls.staleGet(cluster.channel(leader), "key")).isEqualTo("committed");
            }

            cluster.restart((leader + 1) % 3);
            cluster.awaitLeader();
            Calls.put(cluster.channel(leader), "key", "later");
            assertThat(Calls.get(cluster.channel(leader), "key")).isEqualTo("later");
        }
    }

    private static long lastLogIndex(Channel member) {
        return MaintenanceGrpc.newBlockingStub(member)
                .status(StatusRequest.getDefaultInstance())
                .getRaftIndex();
    }
}
