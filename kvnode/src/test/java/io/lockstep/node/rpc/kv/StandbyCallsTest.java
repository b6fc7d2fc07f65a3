package io.lockstep.node.rpc.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.MemberListRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.election.CampaignRequest;
import io.lockstep.api.lock.LockRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.TestCalls;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.port.ClientServicesFactory;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What clients of a site get that does not lead. */
class StandbyCallsTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
    private static final RangeRequest GET =
            RangeRequest.newBuilder().setKey(KEY).build();

    private static final Map<String, Message> WRITES = Map.of(
            "etcdserverpb.KV/Put", PUT,
            "etcdserverpb.KV/DeleteRange",
                    DeleteRangeRequest.newBuilder().setKey(KEY).build(),
            "etcdserverpb.KV/Txn",
                    TxnRequest.newBuilder()
                            .addSuccess(RequestOp.newBuilder().setRequestPut(PUT))
                            .build(),
            "etcdserverpb.KV/Compact", CompactionRequest.getDefaultInstance(),
            "etcdserverpb.Lease/LeaseGrant", LeaseGrantRequest.getDefaultInstance(),
            "etcdserverpb.Lease/LeaseRevoke", LeaseRevokeRequest.getDefaultInstance(),
            "v3lockpb.Lock/Lock", LockRequest.newBuilder().setName(KEY).build(),
            "v3electionpb.Election/Campaign",
                    CampaignRequest.newBuilder().setName(KEY).setLease(7).build());

    @AutoClose
    private final FakeNode node = new FakeNode();

    private final RpcMethodTable table =
            ClientServicesFactory.table(node.services(), TestLimits.DEFAULTS, Runnable::run, node.health());

    private void standAs(Role role) {
        node.site = SiteRecord.newBuilder()
                .setRole(role)
                .setSource(Site.newBuilder().addEndpoints("http://a1:2379").addEndpoints("http://a2:2379"))
                .build();
    }

    private CompletableFuture<?> call(String method, Message request) {
        RpcCall call = RpcCall.begin(TimeUnit.SECONDS.toNanos(5), TimeUnit.SECONDS.toNanos(7));
        @SuppressWarnings("unchecked") // The request is of the method's type.
        UnaryRpc<Message, ?> rpc = (UnaryRpc<Message, ?>) TestCalls.unary(table, method);
        try {
            return rpc.handle(request, call);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Test
    void write_isRefusedBeforeTheLog_andSaysWhereToSendIt() {
        standAs(Role.FOLLOWS);
        WRITES.forEach((method, request) -> assertThatThrownBy(call(method, request)::join)
                .as(method)
                .hasCauseInstanceOf(KvException.Failed.class)
                .hasMessageEndingWith(KvError.SITE_FOLLOWS.text() + ": http://a1:2379, http://a2:2379"));
        standAs(Role.SUPERSEDED);
        WRITES.forEach((method, request) -> assertThatThrownBy(call(method, request)::join)
                .as(method)
                .hasMessageEndingWith(KvError.SITE_SUPERSEDED.text() + ": http://a1:2379, http://a2:2379"));
        assertThat(node.proposed).isEmpty();
    }

    /** This member did not know yet that the site had yielded. */
    @Test
    void write_rejectedWhereItIsApplied_certainlyFailed() {
        node.rejection = KvError.SITE_FOLLOWS;
        assertThatThrownBy(call("etcdserverpb.KV/Put", PUT)::join).hasCauseInstanceOf(KvException.Failed.class);
    }

    @Test
    void source_isLost_onlyReadsThatNeedItFail() {
        standAs(Role.FOLLOWS);
        node.sourceFailure = KvError.SOURCE_UNREACHABLE;
        assertThatThrownBy(call("etcdserverpb.KV/Range", GET)::join)
                .hasMessageEndingWith(KvError.SOURCE_UNREACHABLE.text());
        assertThat(call(
                        "etcdserverpb.KV/Range",
                        GET.toBuilder().setSerializable(true).build()))
                .isCompleted();
        node.ageMillis = 400;
        assertThat(call(
                        "etcdserverpb.KV/Range",
                        GET.toBuilder().setMaxStalenessMillis(500).build()))
                .isCompleted();
        assertThatThrownBy(call(
                        "etcdserverpb.KV/Range",
                        GET.toBuilder().setMaxStalenessMillis(300).build())::join)
                .hasMessageContaining("up to 400 ms behind")
                .hasMessageContaining(KvError.SOURCE_UNREACHABLE.text());
        assertThat(call(
                        "etcdserverpb.Cluster/MemberList",
                        MemberListRequest.newBuilder().setLinearizable(true).build()))
                .isCompleted();
    }

    /** The promoted site is past revision 3, and yet lacks what it was at the former source. */
    @Test
    void session_thatHasSeenALostRevision_isRefusedAfterAPromotion() {
        for (int i = 0; i < 4; i++) {
            call("etcdserverpb.KV/Put", PUT).join();
        }
        node.site =
                SiteRecord.newBuilder().setSharedRevision(2).setFirstRevision(5).build();
        assertThatThrownBy(call(
                        "etcdserverpb.KV/Range",
                        GET.toBuilder().setMinRevision(3).build())::join)
                .hasMessageContaining(KvError.OTHER_CLUSTER.text())
                .hasMessageContaining("revision 3 ");
        assertThat(call(
                        "etcdserverpb.KV/Range",
                        GET.toBuilder().setMinRevision(2).build()))
                .isCompleted();
        assertThat(call(
                        "etcdserverpb.KV/Range",
                        GET.toBuilder().setMinRevision(4).build()))
                .as("the revision at which the promoted site starts")
                .isCompleted();
    }
}
