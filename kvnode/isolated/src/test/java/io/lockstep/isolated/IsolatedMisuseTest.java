package io.lockstep.isolated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Each method leaves the shared cluster in a bad state, and the next one needs it to work. */
@Tag("full")
@Lockstep(nodes = 1)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class IsolatedMisuseTest {
    @Test
    @Order(1)
    void faultsAndWaits_afterClose_sayThatItIsClosed(IsolatedCluster cluster) {
        cluster.close();

        Stream.<ThrowingCallable>of(
                        cluster::recover,
                        () -> cluster.restart(0),
                        cluster::awaitLeader,
                        () -> cluster.indexOf("leader"),
                        () -> cluster.awaitReady(Duration.ofMinutes(1)))
                .forEach(call -> assertThatThrownBy(call)
                        .isExactlyInstanceOf(IllegalStateException.class)
                        .hasMessage("the cluster is closed: start a new one"));
        assertThat(cluster.directory()).doesNotExist();
    }

    @Test
    @Order(2)
    void awaitLeader_interrupted_throwsAndKeepsTheFlag(IsolatedCluster cluster) throws IOException {
        assertThat(Gateway.at(cluster.link("new").endpoints().get(0)).put()).contains("revision");
        cluster.kill(0);
        Thread.currentThread().interrupt();

        assertThatThrownBy(cluster::awaitLeader)
                .isExactlyInstanceOf(IllegalStateException.class)
                .hasMessage("the thread was interrupted while waiting for a leader");
        assertThat(Thread.currentThread().isInterrupted()).isTrue();
    }

    @Test
    @Order(3)
    void arguments_null_areRefusedByName(IsolatedCluster cluster) throws IOException {
        Stream.<ThrowingCallable>of(
                        () -> cluster.link(null),
                        () -> cluster.indexOf(null),
                        () -> cluster.awaitReady(null),
                        () -> cluster.cut((int[]) null),
                        () -> cluster.cut((Duration) null, 0),
                        () -> cluster.partition((Set<Integer>) null),
                        () -> cluster.partition(Collections.singleton(null)),
                        () -> IsolatedCluster.builder(1).directory(null),
                        () -> IsolatedCluster.builder(1).flags((String) null))
                .forEach(call -> assertThatThrownBy(call)
                        .isExactlyInstanceOf(IllegalArgumentException.class)
                        .hasMessageMatching("(the|a) \\w+ must not be null"));
        assertThat(Gateway.at(cluster.endpoint(0)).get()).contains("dg==");
    }
}
