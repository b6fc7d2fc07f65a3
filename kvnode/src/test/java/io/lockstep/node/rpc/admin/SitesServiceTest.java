package io.lockstep.node.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.TestCalls;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.port.ClientServicesFactory;
import io.lockstep.proto.log.Lead;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.LeadSiteResponse;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SiteRevisionRequest;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.site.SourceLink;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class SitesServiceTest {
    private static final SetSite LEAD =
            SetSite.newBuilder().setLead(Lead.newBuilder().setEpoch(1)).build();

    @AutoClose
    private final FakeNode node = new FakeNode();

    private final RpcMethodTable table =
            ClientServicesFactory.table(node.services(), TestLimits.DEFAULTS, Runnable::run, node.health());

    @SuppressWarnings("unchecked") // The table holds each method with its own types.
    private <Q extends Message, R> R call(MethodDescriptor<Q, R> method, Q request) {
        UnaryRpc<Q, R> rpc = (UnaryRpc<Q, R>) TestCalls.unary(table, method.getFullMethodName());
        long nanos = TimeUnit.SECONDS.toNanos(5);
        return rpc.handle(request, RpcCall.begin(nanos, nanos)).join();
    }

    @Test
    void status_ofAStandby_hasWhatThisMemberKnowsOfTheSource() {
        node.sites.link = SourceLink.newBuilder().setNewestRevision(7).build();
        SiteStatusRequest question = SiteStatusRequest.getDefaultInstance();
        assertThat(call(SitesGrpc.getStatusMethod(), question).hasLink()).isFalse();
        node.site = SiteRecord.newBuilder().setRole(Role.FOLLOWS).build();
        assertThat(call(SitesGrpc.getStatusMethod(), question).getLink()).isEqualTo(node.sites.link);
    }

    @Test
    void revision_ofASiteThatDoesNotLead_isRefusedWithTheOneThatDoes() {
        node.site = SiteRecord.newBuilder()
                .setRole(Role.SUPERSEDED)
                .setSource(Site.newBuilder().addEndpoints("http://b:2379"))
                .build();
        assertThatThrownBy(() -> call(SitesGrpc.getRevisionMethod(), SiteRevisionRequest.getDefaultInstance()))
                .hasMessageContaining("http://b:2379");
    }

    @Test
    void lead_anotherChangeCameFirst_isCheckedAgain() {
        node.rejection = KvError.SITE_CHANGED;
        node.sites.changes.add(LEAD);
        node.sites.link = SourceLink.newBuilder()
                .setNewestRevision(7)
                .setHeardMillisAgo(2_100)
                .build();
        LeadSiteResponse leads = call(SitesGrpc.getLeadMethod(), LeadSiteRequest.getDefaultInstance());
        assertThat(node.proposed).hasSize(1);
        assertThat(leads.getSourceRevision()).isEqualTo(7);
        assertThat(leads.getHeardMillisAgo()).isEqualTo(2_100);
    }

    @Test
    void lead_alwaysOvertaken_fails() {
        node.rejection = KvError.SITE_CHANGED;
        for (int i = 0; i < 10; i++) {
            node.sites.changes.add(LEAD);
        }
        assertThatThrownBy(() -> call(SitesGrpc.getLeadMethod(), LeadSiteRequest.getDefaultInstance()))
                .hasMessageContaining(KvError.SITE_CHANGED.text());
        assertThat(node.proposed).hasSize(3);
    }
}
