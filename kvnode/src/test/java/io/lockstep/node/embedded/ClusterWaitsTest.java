package io.lockstep.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster does not wait for what can't happen any more. */
@Tag("full")
class ClusterWaitsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void waits_afterClose_failUntilTheClusterIsRestarted(@TempDir Path directory) {
        EmbeddedCluster cluster =
                EmbeddedCluster.builder(1).directory(directory).start();
        try (cluster) {
            Calls.put(cluster.channel(0), "kept", "1");
            cluster.close();
            assertThatThrownBy(cluster::awaitLeader).hasMessageStartingWith("the cluster is closed");
            assertThatThrownBy(() -> cluster.awaitReady(TIMEOUT)).hasMessageStartingWith("the cluster is closed");

            cluster.restart(0);
            cluster.awaitReady(ChronoUnit.FOREVER.getDuration());
            cluster.close();
            cluster.recover();

            assertThat(Calls.get(cluster.channel(0), "kept")).isEqualTo("1");
        }
    }

    @Test
    void waitsAndStarts_onAnInterruptedThread_throwAndKeepTheFlag() {
        assertInterrupted(() -> EmbeddedCluster.start(1), "starting the cluster");
        try (EmbeddedCluster cluster = EmbeddedCluster.start(1)) {
            assertInterrupted(() -> cluster.restart(0), "starting node1 (index 0)");
            Calls.put(cluster.channel(0), "still", "running");
            cluster.node(0).faults().crash();
            assertInterrupted(() -> cluster.awaitReady(TIMEOUT), "waiting for the cluster to be ready");
            cluster.kill(0);
            assertInterrupted(cluster::awaitLeader, "waiting for a leader");
        }
    }

    private static void assertInterrupted(ThrowingCallable call, String activity) {
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(call)
                    .isInstanceOf(ClusterStartException.class)
                    .hasMessage("the thread was interrupted while " + activity);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recover_afterTheRemovalOfAMember_skipsItsNode(boolean killedBefore) {
        try (EmbeddedCluster cluster = EmbeddedCluster.builder(3)
                .timing(Duration.ofMillis(100), Elections.LONG_TIMEOUT)
                .start()) {
            int leader = cluster.awaitLeader();
            int follower = (leader + 1) % 3;
            JoiningNodes.awaitAllStarted(cluster.channel(leader));
            if (killedBefore) {
                cluster.kill(follower);
            }
            JoiningNodes.remove(cluster.channel(leader), cluster.node(follower).memberId());

            cluster.recover();
            cluster.kill(follower);
            cluster.recover();

            Calls.put(cluster.channel(leader), "two", "remain");
            assertThat(Calls.get(cluster.channel(3 - leader - follower), "two")).isEqualTo("remain");
        }
    }
}
