package io.lockstep.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.PutRequest;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
final class LoneRestartTest {
    @Test
    void member_startedAloneAfterACrash_showsAllThatItHadApplied_andNothingUncommitted() {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(3)) {
            int leader = cluster.awaitLeader();
            Calls.put(cluster.channel(leader), "key", "committed");
            cluster.kill((leader + 1) % 3);
            cluster.kill((leader + 2) % 3);
            PutRequest onlyInTheLog = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("key"))
                    .build();
            assertThatThrownBy(() -> Calls.kv(cluster.channel(leader))
                            .withDeadlineAfter(300, TimeUnit.MILLISECONDS)
                            .put(onlyInTheLog))
                    .isInstanceOf(StatusRuntimeException.class);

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
}
