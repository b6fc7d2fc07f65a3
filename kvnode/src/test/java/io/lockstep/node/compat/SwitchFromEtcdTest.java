package io.lockstep.node.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.fixtures.EtcdBinary;
import io.lockstep.fixtures.EtcdBinary.Series;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.LeadSiteResponse;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SitesGrpc;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The last step of moving from a real etcd: Lockstep takes over once nobody writes there. */
@Tag("full")
class SwitchFromEtcdTest {
    private static final LeadSiteRequest LEAD = LeadSiteRequest.getDefaultInstance();

    private static SitesGrpc.SitesBlockingStub sites(EmbeddedCluster cluster) {
        return SitesGrpc.newBlockingStub(cluster.channel(0)).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    private static long grantedTtl(Channel channel, long lease) {
        return LeaseGrpc.newBlockingStub(channel)
                .leaseTimeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setID(lease).build())
                .getGrantedTTL();
    }

    @ParameterizedTest
    @EnumSource(names = {"V3_5", "V3_7"})
    void lead_etcdWithoutWrites_takesItsLeasesAlong(Series series) {
        try (Server etcd = EtcdServer.start(EtcdBinary.orSkip(series));
                EmbeddedCluster here = EmbeddedCluster.start(1)) {
            etcd.awaitReady();
            sites(here)
                    .follow(FollowSiteRequest.newBuilder()
                            .addEndpoints(etcd.endpoint())
                            .build());
            try (Connection connection = etcd.connect()) {
                connection.call(
                        LeaseGrantRequest.newBuilder().setID(9).setTTL(500).build());
                connection.call(
                        LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build());
                connection.call(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("lock"))
                        .setLease(7)
                        .build());
            }
            assertThatThrownBy(() ->
                            sites(here).withDeadlineAfter(1, TimeUnit.SECONDS).lead(LEAD))
                    .hasMessageContaining("no writes for 5 s");
            LeadSiteResponse leads = sites(here).lead(LEAD);
            assertThat(leads.getRecord().getRole()).isEqualTo(Role.LEADS);
            assertThat(leads.getRecord().getStandbysList()).isEmpty();
            assertThat(grantedTtl(here.channel(0), 9)).isEqualTo(500);
            assertThat(grantedTtl(here.channel(0), 7)).isEqualTo(600);
        }
    }
}
