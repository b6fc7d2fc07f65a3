package io.lockstep.isolated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each method of the cluster reaches the nodes. The tests of {@code EmbeddedCluster} cover the faults in detail. */
@Tag("full")
@Lockstep
class IsolatedFaultsTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @Test
    void kill_ofTheLeader_leavesItsDataWithTheOthers(IsolatedCluster cluster, List<String> endpoints)
            throws IOException {
        int leader = cluster.indexOf("leader");
        Gateway.at(endpoints.get(leader)).put();
        cluster.kill(leader);
        assertThatThrownBy(Gateway.at(cluster.endpoint(leader))::get).isInstanceOf(ConnectException.class);
        cluster.awaitReady(LONG);
        assertThat(Gateway.at(cluster.endpoint(cluster.awaitLeader())).get()).contains("dg==");
    }

    @Test
    void stop_thenRestart_closesAndOpensThePort(IsolatedCluster cluster) throws IOException {
        Gateway node = Gateway.at(cluster.endpoint(cluster.size() - 1));
        cluster.stop(2);
        assertThatThrownBy(node::get).isInstanceOf(ConnectException.class);
        cluster.restart(2);
        cluster.awaitReady(LONG);
        assertThat(node.get()).contains("revision");
    }

    @Test
    void pause_untilResume_silencesTheNode(IsolatedCluster cluster) throws IOException {
        Gateway node = Gateway.at(cluster.endpoint(0));
        cluster.pause(0);
        assertThatThrownBy(node.impatient()::get).isInstanceOf(SocketTimeoutException.class);
        cluster.resume(0);
        cluster.awaitReady(LONG);
        assertThat(node.get()).contains("revision");
    }

    @Test
    void networkFaults_eachKind_isInEffect(IsolatedCluster cluster) {
        int first = cluster.awaitLeader();
        cluster.cut(first);
        int second = cluster.awaitLeader();
        assertThat(second).isNotEqualTo(first);
        cluster.isolate(second);
        assertThat(cluster.awaitLeader()).isNotEqualTo(second);
        cluster.partition(Set.of(0), Set.of(1));
        assertThat(cluster.leader()).isEmpty();
        cluster.heal();
        cluster.cut(Duration.ofMillis(7), 0);
        cluster.kill(1);
        cluster.kill(2);
        assertThatThrownBy(() -> cluster.awaitReady(LONG))
                .isExactlyInstanceOf(IllegalStateException.class)
                .hasMessageContaining("7 ms");
    }

    @Test
    void link_cut_silencesOnlyItsClient(IsolatedCluster cluster) throws IOException {
        IsolatedLink link = cluster.link("worker");
        Gateway worker = Gateway.at(link.endpoints().get(0));
        link.cut();
        assertThatThrownBy(worker.impatient()::get).isInstanceOf(SocketTimeoutException.class);
        assertThat(Gateway.at(cluster.endpoint(0)).get()).contains("revision");
        link.heal();
        assertThat(worker.get()).contains("revision");
    }
}
