package io.lockstep.node.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.fixtures.EtcdBinary;
import io.lockstep.fixtures.EtcdBinary.Series;
import io.lockstep.fixtures.Requests;
import io.lockstep.proto.site.FollowSiteRequest;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SitesGrpc;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A site that follows a real etcd has its keys, versions, revisions and leases. */
@Tag("full")
class FollowedEtcdTest {
    private static final int KEYS = 200;
    private static final int LEASES = 5;

    private final Random random = new Random(40);

    private static PutRequest.Builder put(int key, int value) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k" + key))
                .setValue(ByteString.copyFromUtf8("v" + value));
    }

    private static Message given(Connection to, Message request) {
        return ((Response.Given) to.call(request)).message();
    }

    /** Puts with and without leases, deletions, and transactions of several puts. */
    private void write(Connection etcd, int steps) {
        for (int i = 0; i < steps; i++) {
            int key = random.nextInt(KEYS);
            given(
                    etcd,
                    switch (random.nextInt(4)) {
                        case 0 ->
                            put(key, i).setLease(1 + random.nextInt(LEASES)).build();
                        case 1 ->
                            DeleteRangeRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("k" + key))
                                    .setRangeEnd(ByteString.copyFromUtf8("k" + key + "1"))
                                    .build();
                        case 2 ->
                            TxnRequest.newBuilder()
                                    .addSuccess(RequestOp.newBuilder().setRequestPut(put(key, i)))
                                    .addSuccess(RequestOp.newBuilder().setRequestPut(put(key + KEYS, i)))
                                    .build();
                        default -> put(key, i).build();
                    });
        }
    }

    private static RangeResponse everything(Connection from, boolean stale) {
        RangeRequest all =
                Requests.everything().toBuilder().setSerializable(stale).build();
        return (RangeResponse) given(from, all);
    }

    private static void awaitSame(Connection etcd, Connection standby) {
        RangeResponse right = everything(etcd, false);
        long revision = right.getHeader().getRevision();
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> everything(standby, true).getHeader().getRevision() >= revision);
        RangeResponse copied = everything(standby, true);
        assertThat(copied.getHeader().getRevision()).isEqualTo(revision);
        assertThat(copied.getKvsList()).isEqualTo(right.getKvsList());
    }

    @ParameterizedTest
    @EnumSource(names = {"V3_5", "V3_7"})
    void etcdUnderLoad_isCopiedThenFollowed_withAllNumbersEqual(Series series) {
        try (Server source = EtcdServer.start(EtcdBinary.orSkip(series));
                Server site = LockstepServer.start();
                Connection etcd = source.connect();
                Connection standby = site.connect()) {
            for (int lease = 1; lease <= LEASES; lease++) {
                given(
                        etcd,
                        LeaseGrantRequest.newBuilder()
                                .setID(lease)
                                .setTTL(1_000 + lease)
                                .build());
            }
            write(etcd, 500);
            ManagedChannel channel = NettyChannelBuilder.forTarget(site.endpoint())
                    .usePlaintext()
                    .build();
            try {
                SitesGrpc.SitesBlockingStub sites =
                        SitesGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
                sites.follow(FollowSiteRequest.newBuilder()
                        .addEndpoints(source.endpoint())
                        .build());
                write(etcd, 500);
                awaitSame(etcd, standby);
                write(etcd, 500);
                awaitSame(etcd, standby);

                SiteStatusResponse status = sites.status(SiteStatusRequest.getDefaultInstance());
                assertThat(status.getLink().getEtcd()).isTrue();
                assertThat(status.getLink().getCopies())
                        .as("etcd would have to read its history for a watch, and let nobody write meanwhile")
                        .isEqualTo(1);
                assertThat(status.getLink().getProblem()).isEmpty();
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
