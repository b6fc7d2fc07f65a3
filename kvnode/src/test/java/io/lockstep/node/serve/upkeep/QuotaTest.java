package io.lockstep.node.serve.upkeep;

import static io.lockstep.fixtures.Requests.getRequest;
import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmResponse;
import io.lockstep.api.AlarmType;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.DefragmentRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.node.config.Upkeep;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an exhausted quota and a full disk on real nodes. */
@Tag("full")
class QuotaTest {
    private static final String NO_SPACE = "RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int VALUE_BYTES = 256 << 10;
    private static final Random RANDOM = new Random(1);

    private static KVGrpc.KVBlockingStub kv(Channel channel) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    private static MaintenanceGrpc.MaintenanceBlockingStub maintenance(Channel channel) {
        return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    private static AlarmResponse alarm(Channel channel, AlarmRequest.AlarmAction action, long member, AlarmType kind) {
        return maintenance(channel)
                .alarm(AlarmRequest.newBuilder()
                        .setAction(action)
                        .setMemberID(member)
                        .setAlarm(kind)
                        .build());
    }

    private static void put(Channel channel, String key, int bytes) {
        byte[] value = new byte[bytes];
        RANDOM.nextBytes(value); // random, because a compressible value would take no space
        kv(channel).put(putRequest(key, ByteString.copyFrom(value)));
    }

    private static int fill(Channel channel) {
        for (int written = 0; written < 700; written++) {
            try {
                put(channel, "key" + written, VALUE_BYTES);
            } catch (StatusRuntimeException full) {
                assertThat(full).hasMessage(NO_SPACE);
                return written;
            }
        }
        throw new AssertionError("the quota stops nothing");
    }

    @Test
    void quota_reached_stopsPutsOnEveryMemberUntilDisarmed() {
        try (EmbeddedCluster cluster = EmbeddedCluster.builder(3)
                .upkeep(Upkeep.DEFAULT.withQuotaBytes(24 << 20))
                .start()) {
            int written = fill(cluster.channel(0));
            assertThat(written).isGreaterThan(10);

            // Every member measures its own state, so any of them may have raised the first alarm.
            AlarmResponse raised = alarm(cluster.channel(1), AlarmRequest.AlarmAction.GET, 0, AlarmType.NONE);
            assertThat(raised.getAlarmsList())
                    .isNotEmpty()
                    .allMatch(alarm -> alarm.getAlarm() == AlarmType.NOSPACE && alarm.getMemberID() != 0);
            for (int node = 0; node < 3; node++) {
                Channel channel = cluster.channel(node);
                assertThatThrownBy(() -> put(channel, "small", 1)).hasMessage(NO_SPACE);
            }
            Channel any = cluster.channel(2);
            kv(any).deleteRange(DeleteRangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("key"))
                    .setRangeEnd(ByteString.copyFromUtf8("kez"))
                    .build());
            long revision = kv(any).range(getRequest("key0")).getHeader().getRevision();
            kv(any).compact(CompactionRequest.newBuilder()
                    .setRevision(revision)
                    .setPhysical(true)
                    .build());

            // Each member may have raised its own alarm by now, and may still be deleting compacted history.
            await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
                for (int node = 0; node < 3; node++) {
                    maintenance(cluster.channel(node)).defragment(DefragmentRequest.getDefaultInstance());
                    alarm(
                            any,
                            AlarmRequest.AlarmAction.DEACTIVATE,
                            cluster.node(node).memberId(),
                            AlarmType.NOSPACE);
                }
                put(cluster.channel(0), "small", 1);
                put(cluster.channel(1), "small", 1);
            });
        }
    }

    @Test
    void disk_nearlyFull_raisesTheAlarmWithoutAnyWrite() {
        try (EmbeddedCluster cluster = EmbeddedCluster.builder(1)
                .upkeep(Upkeep.DEFAULT.withMinFreeBytes(1L << 49))
                .start()) {
            Channel channel = cluster.channel(0);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(alarm(channel, AlarmRequest.AlarmAction.GET, 0, AlarmType.NOSPACE)
                                    .getAlarmsList())
                            .hasSize(1));
            assertThatThrownBy(() -> put(channel, "k", 1)).hasMessage(NO_SPACE);
        }
    }

    private static StatusResponse status(Channel channel) {
        return maintenance(channel).status(StatusRequest.getDefaultInstance());
    }

    private static void compactAll(Channel channel) {
        kv(channel)
                .compact(CompactionRequest.newBuilder()
                        .setRevision(status(channel).getHeader().getRevision())
                        .setPhysical(true)
                        .build());
    }

    private static EmbeddedCluster oneWithQuota(long bytes) {
        return EmbeddedCluster.builder(1)
                .upkeep(Upkeep.DEFAULT.withQuotaBytes(bytes))
                .start();
    }

    @ParameterizedTest
    @ValueSource(ints = {30_000, 200_000})
    void history_fillsHalfOfTheQuota_isReportedUntilCompacted(int valueBytes) {
        try (EmbeddedCluster cluster = oneWithQuota(30_000_000)) {
            Channel channel = cluster.channel(0);
            for (int third = 0; third < 3; third++) {
                putMany(channel, "key", 6_000_000, valueBytes);
                maintenance(channel).defragment(DefragmentRequest.getDefaultInstance());
            }

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(status(channel).getSpaceWarning())
                            .containsPattern("18 MB of 30 MB.* about 1[123] MB of that is history"));
            compactAll(channel);
            await().atMost(TIMEOUT)
                    .until(() -> status(channel).getSpaceWarning().isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {30_000, 200_000})
    void compactedValues_closeToTheQuota_areFreedUnasked(int valueBytes) {
        try (EmbeddedCluster cluster = oneWithQuota(60_000_000)) {
            Channel channel = cluster.channel(0);
            putMany(channel, "kept", 36_000_000, valueBytes);
            maintenance(channel).defragment(DefragmentRequest.getDefaultInstance());
            putMany(channel, "dead", 8_000_000, valueBytes);
            maintenance(channel).defragment(DefragmentRequest.getDefaultInstance());
            kv(channel)
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("d"))
                            .setRangeEnd(ByteString.copyFromUtf8("e"))
                            .build());
            compactAll(channel);

            putMany(channel, "new", 7_400_000, valueBytes);

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(status(channel).getDbSize()).isLessThan(51_000_000));
        }
    }

    @Test
    void burst_thatIsSmallOnceFlushed_isNotRefused() {
        try (EmbeddedCluster cluster = oneWithQuota(8_000_000)) {
            Channel channel = cluster.channel(0);
            putMany(channel, "kept", 6_000_000, 30_000);
            maintenance(channel).defragment(DefragmentRequest.getDefaultInstance());
            var zeros = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[30_000]));

            // They fit by their size, but take 4.5 MB in memory.
            for (int key = 0; key < 50; key++) {
                kv(channel).put(zeros.setKey(ByteString.copyFromUtf8("z" + key)).build());
            }

            assertThat(status(channel).getErrorsList()).isEmpty();
        }
    }

    @Test
    void valuesThatCompress_ofTwiceTheQuota_areAccepted() {
        try (EmbeddedCluster cluster = oneWithQuota(8_000_000)) {
            Channel channel = cluster.channel(0);
            for (int key = 0; key < 540; key++) {
                kv(channel).put(putRequest("z" + key, ByteString.copyFrom(new byte[30_000])));
                if (key % 50 == 49) {
                    maintenance(channel).defragment(DefragmentRequest.getDefaultInstance());
                }
            }

            assertThat(status(channel).getErrorsList()).isEmpty();
        }
    }

    @Test
    void warning_afterARestartWithoutDeadData_advisesNoDefragmentation() {
        try (EmbeddedCluster cluster = oneWithQuota(8_000_000)) {
            putMany(cluster.channel(0), "kept", 6_500_000, 30_000);
            compactAll(cluster.channel(0));
            maintenance(cluster.channel(0)).defragment(DefragmentRequest.getDefaultInstance());
            cluster.stop(0);
            cluster.restart(0);

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(status(cluster.channel(0)).getSpaceWarning())
                            .contains("is history: raise --quota-backend-bytes"));
        }
    }

    private static void putMany(Channel channel, String prefix, int allBytes, int valueBytes) {
        for (int key = 0; key < allBytes / valueBytes; key++) {
            put(channel, prefix + key, valueBytes);
        }
    }
}
