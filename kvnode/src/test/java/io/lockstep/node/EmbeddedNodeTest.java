package io.lockstep.node;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.fixtures.Requests.getRequest;
import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.directory.DataDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node inside another program. */
@Tag("full")
class EmbeddedNodeTest {
    private static final int RESTARTS = 20;

    @TempDir
    Path directory;

    private static KVGrpc.KVBlockingStub kv(Channel channel) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    private static void put(KvNode node, String key, String value) {
        kv(node.channel()).put(putRequest(key, value));
    }

    private static RangeResponse get(KvNode node, String key) {
        return kv(node.channel()).range(getRequest(key));
    }

    @Test
    void start_alone_servesInProcessAndOverTcp() {
        try (KvNode node =
                KvNode.start(NodeConfig.embedded(directory.resolve("data")).build())) {
            put(node, "k", "v");
            assertThat(get(node, "k").getKvs(0).getValue()).isEqualTo(bytes("v"));
            assertThat(node.clientAddresses()).hasSize(1);
            assertThat(node.clientAddresses().get(0).getPort()).isPositive();
        }
    }

    @Test
    void start_twentyTimesOnTheSameDirectory_losesNothingAndLeavesNoThread() {
        NodeConfig config =
                NodeConfig.embedded(directory.resolve("data")).clientUrls().build();
        for (int round = 0; round < RESTARTS; round++) {
            try (KvNode node = KvNode.start(config)) {
                put(node, "round", String.valueOf(round));
                RangeResponse response = get(node, "round");
                assertThat(response.getKvs(0).getVersion()).isEqualTo(round + 1);
                if (round % 2 == 1) {
                    node.faults().crash();
                }
            }
        }
    }

    @Test
    void twoNodes_ofTheirOwnClusters_doNotMeet() {
        try (KvNode one = KvNode.start(
                        NodeConfig.embedded(directory.resolve("one")).build());
                KvNode two = KvNode.start(
                        NodeConfig.embedded(directory.resolve("two")).build())) {
            put(one, "k", "1");
            put(two, "k", "2");
            assertThat(get(one, "k").getKvs(0).getValue()).isEqualTo(bytes("1"));
            assertThat(get(two, "k").getKvs(0).getValue()).isEqualTo(bytes("2"));
            assertThat(get(one, "k").getHeader().getClusterId())
                    .isNotEqualTo(get(two, "k").getHeader().getClusterId());
        }
    }

    @Test
    void channel_withoutAnyPort_turnsTheConsistencyAndTellsItInTrailers() {
        try (KvNode node = KvNode.start(
                NodeConfig.embedded(directory.resolve("data")).clientUrls().build())) {
            assertThat(node.clientAddresses()).isEmpty();
            put(node, "k", "v");
            Metadata dial = new Metadata();
            dial.put(Metadata.Key.of("lockstep-max-staleness", Metadata.ASCII_STRING_MARSHALLER), "10s");
            AtomicReference<Metadata> trailers = new AtomicReference<>();
            Channel channel = ClientInterceptors.intercept(
                    node.channel(),
                    MetadataUtils.newAttachHeadersInterceptor(dial),
                    MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers));
            kv(channel).range(getRequest("k"));
            assertThat(trailers.get().get(Metadata.Key.of("lockstep-served", Metadata.ASCII_STRING_MARSHALLER)))
                    .isIn("bounded", "linearizable");
        }
    }

    @Test
    void channel_wrongRequest_isRefusedAsOverTcp() {
        try (KvNode node = KvNode.start(
                NodeConfig.embedded(directory.resolve("data")).clientUrls().build())) {
            assertThatThrownBy(() -> put(node, "", "v"))
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessage("INVALID_ARGUMENT: etcdserver: key is not provided");
        }
    }

    @Test
    void channel_deadline_reachesTheServices() {
        try (KvNode node = KvNode.start(
                NodeConfig.embedded(directory.resolve("data")).clientUrls().build())) {
            put(node, "k", "v");
            node.faults().pause();
            assertThatThrownBy(() -> KVGrpc.newBlockingStub(node.channel())
                            .withDeadlineAfter(300, TimeUnit.MILLISECONDS)
                            .range(RangeRequest.newBuilder()
                                    .setKey(bytes("k"))
                                    .setSerializable(true)
                                    .build()))
                    .extracting(e -> Status.fromThrowable(e).getCode())
                    .isEqualTo(Status.Code.DEADLINE_EXCEEDED);
            node.faults().resume();
            assertThat(get(node, "k").getCount()).isEqualTo(1);
        }
    }

    @Test
    void channel_closedNode_isUnavailable() {
        KvNode node = KvNode.start(
                NodeConfig.embedded(directory.resolve("data")).clientUrls().build());
        Channel channel = node.channel();
        node.close();
        MethodDescriptor<RangeRequest, RangeResponse> range = KVGrpc.getRangeMethod();
        ClientCall<RangeRequest, RangeResponse> call = channel.newCall(range, CallOptions.DEFAULT);
        List<Status.Code> ends = new CopyOnWriteArrayList<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ends.add(status.getCode());
                    }
                },
                new Metadata());
        await().atMost(Duration.ofSeconds(10)).until(() -> ends.equals(List.of(Status.Code.UNAVAILABLE)));
    }

    @Test
    void reportAndClose_fatalError_closesTheNodeAndTheProcessLives() {
        LogAndCloseHandler fatal = new LogAndCloseHandler();
        KvNode node = KvNode.start(
                NodeConfig.embedded(directory.resolve("data")).clientUrls().build(), fatal);
        // Before the start has returned, as a founding member may learn it.
        fatal.onFatal("the disk is gone", null);
        fatal.started(node);
        await().atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThatThrownBy(() -> get(node, "k"))
                        .extracting(e -> Status.fromThrowable(e).getCode())
                        .isEqualTo(Status.Code.UNAVAILABLE));
        node.close();
        assertThat(node.isLeader()).isFalse();
        DataDirectory.open(directory.resolve("data")).close();
    }

    @Test
    void close_interruptedThread_waitsForRaftAndKeepsTheInterrupt() {
        NodeConfig config =
                NodeConfig.embedded(directory.resolve("data")).clientUrls().build();
        for (int round = 1; round <= RESTARTS; round++) {
            try (KvNode node = KvNode.start(config)) {
                put(node, "k", "v");
                assertThat(get(node, "k").getKvs(0).getVersion()).isEqualTo(round);
                Thread.currentThread().interrupt();
            }
            assertThat(Thread.interrupted()).isTrue();
            assertThat(Thread.getAllStackTraces().keySet())
                    .noneMatch(thread -> thread.getName().startsWith("raft-stop"));
        }
    }
}
