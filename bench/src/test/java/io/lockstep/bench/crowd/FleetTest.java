package io.lockstep.bench.crowd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthUserChangePasswordRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseLeasesRequest;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.bench.compare.SystemUnderTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(300)
class FleetTest {
    private static final int CLIENTS = 12;

    @TempDir
    Path folder;

    /** Uses etcd, which starts in a second. */
    @Test
    void fleet_thatLosesAMemberItsTokensAndALease_recoversAndCountsOnlyTheLease() throws Exception {
        try (CrowdCluster cluster = CrowdCluster.withTls(SystemUnderTest.named("etcd", List.of()), 3, folder);
                Crowd crowd = cluster.newCrowd()) {
            cluster.enableAuth();
            Fleet fleet = new Fleet(crowd, cluster.members().endpoints(), Duration.ofSeconds(60));
            fleet.join(CLIENTS);
            fleet.awaitServed();

            long lease = cluster.call(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance())
                    .getLeases(0)
                    .getID();
            cluster.call(
                    LeaseGrpc.getLeaseRevokeMethod(),
                    LeaseRevokeRequest.newBuilder().setID(lease).build());
            // Setting the password again invalidates the user's tokens.
            cluster.call(
                    AuthGrpc.getUserChangePasswordMethod(),
                    AuthUserChangePasswordRequest.newBuilder()
                            .setName(Requests.USER)
                            .setPassword(Requests.USER)
                            .build());
            cluster.members().kill((cluster.leader() + 1) % 3);
            fleet.awaitServed();
            fleet.awaitRenewals();

            Fleet.Losses losses = fleet.losses();
            assertThat(losses).isEqualTo(new Fleet.Losses(1, 0, 0, losses.errors()));
            assertThat(losses.errors().toString()).contains("invalid auth token", "the connection was closed");

            assertThat(cluster.outOfMemory()).isZero();
            Files.writeString(cluster.members().folder().resolve("n2.log"), "java.lang.OutOfMemoryError: Java heap");
            assertThat(cluster.outOfMemory()).isOne();
        }
    }

    @Test
    void fleet_thatIsNeverServed_givesUp() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"));
                Crowd crowd = new Crowd(null)) {
            Fleet fleet = new Fleet(crowd, List.of("127.0.0.1:" + silent.getLocalPort()), Duration.ofMillis(500));
            assertThatThrownBy(() -> fleet.join(CLIENTS)).hasMessage("only 0 of 12 clients were served after 1 s");
        }
    }
}
