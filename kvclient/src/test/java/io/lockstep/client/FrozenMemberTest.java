package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A member that keeps its connections open, and answers nothing. */
@Tag("cluster")
@Timeout(180)
class FrozenMemberTest extends OnThreeNodes {
    FrozenMemberTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    @Test
    void watch_whoseMemberFreezes_continuesElsewhereWithoutWaitingForAPing() throws InterruptedException {
        int leader = cluster.awaitLeader();
        int frozen = (leader + 1) % 3;
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        try (KvClient watcher = builder()
                        .endpoints(cluster.endpoint(frozen), cluster.endpoint(leader))
                        .keepAlive(Duration.ofHours(1))
                        .build();
                KvClient writer = builder().endpoints(cluster.endpoint(leader)).build();
                Watch watch = watcher.keys().watch("k", event -> heard.add(event.value()))) {
            cluster.pause(frozen);
            writer.keys().put("k", "1");
            writer.keys().put("k", "2");

            assertThat(heard.take()).isEqualTo("1");
            assertThat(heard.take()).isEqualTo("2");
        }
    }

    @Test
    void electionObserver_atAFrozenMember_continuesElsewhere() throws InterruptedException {
        int leader = cluster.awaitLeader();
        int frozen = (leader + 1) % 3;
        BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        cluster.pause(frozen);
        try (KvClient observing = builder()
                        .endpoints(cluster.endpoint(frozen), cluster.endpoint(leader))
                        .keepAlive(Duration.ofHours(1))
                        .build();
                KvClient writer = builder().endpoints(cluster.endpoint(leader)).build();
                Observer observer = observing
                        .elections()
                        .observe(
                                ByteString.copyFromUtf8("vote"),
                                answer -> heard.add(answer.getKv().getValue().toStringUtf8()))) {
            writer.keys().put("vote/1", "Ada");

            assertThat(heard.take()).isEqualTo("Ada");
        }
    }

    private static KvClientBuilder builder() {
        return KvClient.builder().timeout(Duration.ofSeconds(60));
    }
}
