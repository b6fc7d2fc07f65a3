package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.Lease;
import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.cluster.MachineCapability;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.LockstepServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** A quick failover does not count as an outage, so leases keep ageing while their holders reconnect. */
@Tag("soak")
@EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
@Timeout(300)
final class LeaseFailoverTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration HELD_TTL = Duration.ofSeconds(5);
    private static final Duration ABANDONED_TTL = Duration.ofSeconds(10);

    @Test
    void leaderIsKilled_itsClientKeepsItsLeases_andAnAbandonedOneEndsOnTime(@TempDir Path logs) throws IOException {
        MachineRequirements.require(MachineCapability.HOSTS);
        try (Cluster cluster = Cluster.start(new Cluster.Spec(LockstepServer.onClassPath(List.of()), 3, logs))) {
            assertThat(cluster.health().awaitWrites(TIMEOUT).messages()).isEmpty();
            int leader = cluster.health().leader().orElseThrow();
            List<Endpoint> leaderFirst = new ArrayList<>(cluster.endpoints());
            Collections.swap(leaderFirst, 0, leader - 1);
            try (KvClient client = KvClient.builder().endpoints(leaderFirst).build()) {
                assertThat(leaseIds(client)).isEmpty();
                long grantNanos = System.nanoTime();
                long abandoned = client.leases()
                        .grant(ABANDONED_TTL.toSeconds(), 0)
                        .join()
                        .getID();
                List<Lease> held = new ArrayList<>();
                while (held.size() < 10) {
                    held.add(client.keys().openLease(HELD_TTL));
                    Wait.millis(300); // so that the kill meets leases of all ages
                }

                long killNanos = System.nanoTime();
                assertThat(cluster.kill(List.of(leader)).messages()).isEmpty();
                assertThat(cluster.health().awaitAnyWrite(TIMEOUT)).isTrue();
                Duration latest =
                        ABANDONED_TTL.plusNanos(System.nanoTime() - killNanos).plusSeconds(2);
                List<Long> left = Wait.poll(TIMEOUT, 100, () -> leaseIds(client), ids -> !ids.contains(abandoned));

                assertThat(Duration.ofNanos(System.nanoTime() - grantNanos)).isBetween(ABANDONED_TTL, latest);
                assertThat(held).allMatch(lease -> lease.isAlive() && left.contains(lease.id()));
            }
        }
    }

    private static List<Long> leaseIds(KvClient client) {
        return client.leases().list().join().getLeasesList().stream()
                .map(lease -> lease.getID())
                .toList();
    }
}
