package io.lockstep.node.rpc.port;

import static io.lockstep.fixtures.Requests.getRequest;
import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.state.apply.CommandResult;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a call meets on its way, over gRPC. */
class CallsTest {
    private static final PutRequest PUT = putRequest("k");
    private static final RangeRequest GET = getRequest("k");

    private TestPort port;
    private KVGrpc.KVBlockingStub kv;

    @BeforeEach
    void start() throws IOException {
        port = new TestPort();
        kv = KVGrpc.newBlockingStub(port.channel());
    }

    @AfterEach
    void stop() {
        port.close();
    }

    @Test
    void put_cancelledByItsClient_cancelsTheProposal() {
        port.node.silent = true;
        ListenableFuture<PutResponse> response =
                KVGrpc.newFutureStub(port.channel()).put(PUT);
        Awaitility.await().until(() -> port.node.unanswered.size() == 1);

        response.cancel(true);

        Awaitility.await().until(() -> port.node.unanswered.get(0).isCancelled());
    }

    @ParameterizedTest
    @CsvSource({"TOO_MANY_REQUESTS, 2", "ANSWER_LOST, 1"})
    @SuppressWarnings("unchecked")
    void txn_withoutMemoryForItsResponse_isRepeatedOnlyIfItChangedNothing(KvError shortage, int proposals) {
        port.node.silent = true;
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder().setRequestPut(PUT);
        ListenableFuture<?> response = KVGrpc.newFutureStub(port.channel()).txn(txn.build());
        Awaitility.await().until(() -> port.node.unanswered.size() == 1);

        port.node.silent = false;
        ((CompletableFuture<CommandResult>) port.node.unanswered.get(0))
                .complete(new CommandResult(1, 1, 1, null, shortage, () -> {}));

        Awaitility.await().until(response::isDone);
        assertThat(port.node.proposed).hasSize(proposals);
    }

    @Test
    void deadline_ofTheClientOrOurs_theEarlierCounts() {
        kv.range(GET); // connects, which takes long in a new JVM
        long before = System.nanoTime();
        kv.withDeadlineAfter(6, TimeUnit.SECONDS).put(PUT);
        // The server's time starts when the call arrives, which may be just before it returns.
        assertThat(port.node.lastDeadlineNanos).isBetween(before + 5_000_000_000L, System.nanoTime() + 5_900_000_000L);

        before = System.nanoTime();
        kv.withDeadlineAfter(1, TimeUnit.HOURS).range(GET);
        assertThat(port.node.lastDeadlineNanos).isBetween(before + 6_900_000_000L, System.nanoTime() + 7_000_000_000L);

        before = System.nanoTime();
        kv.put(PUT);
        assertThat(port.node.lastDeadlineNanos).isBetween(before + 6_900_000_000L, System.nanoTime() + 7_000_000_000L);
    }

    @Test
    void unknownOutcome_reachesTheClientWithItsText() {
        port.node.writeFailure = KvError.TIMEOUT_LEADER_FAILED;

        refused(
                Status.Code.UNAVAILABLE,
                "etcdserver: request timed out, possibly due to previous leader failure",
                () -> kv.put(PUT));
    }

    @Test
    void bug_isInternalAndTheNextCallIsServed() {
        port.node.bug = new IllegalStateException("something secret");
        assertThatThrownBy(() -> kv.put(PUT))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageStartingWith("INTERNAL")
                .hasMessageNotContaining("secret");

        port.node.bug = null;
        assertThat(kv.put(PUT).getHeader().getRevision()).isEqualTo(2);
    }

    @Test
    void message_largerThanTheTransportTakes_isResourceExhausted() {
        PutRequest huge = putRequest("k", ByteString.copyFrom(new byte[2 << 20]));
        assertThatThrownBy(() -> kv.put(huge))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        failure -> assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED));
        PutRequest large = putRequest("k", ByteString.copyFrom(new byte[1600 * 1024]));
        refused(Status.Code.INVALID_ARGUMENT, "etcdserver: request is too large", () -> kv.put(large));
        assertThat(port.node.proposed).isEmpty();
    }

    @Test
    void metadata_longerThanTheTransportTakes_isRefused() {
        assertThat(with("x-note", "a".repeat(7 << 10)).put(PUT).getHeader().getRevision())
                .isEqualTo(2);
        assertThatThrownBy(() -> with("x-note", "a".repeat(8 << 10)).put(PUT))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED: lockstep: the call's metadata has ");
        assertThatThrownBy(() -> with("x-note", "a".repeat(200 << 10)).put(PUT))
                .hasMessageEndingWith("send at most 8192");
        assertThat(port.node.proposed).hasSize(1);
        assertThat(kv.put(PUT).getHeader().getRevision()).isEqualTo(3);
    }

    @Test
    void compressedRequest_aboveTheLimit_isResourceExhausted() {
        ByteString huge = ByteString.copyFrom(new byte[8 << 20]);
        KVGrpc.KVBlockingStub gzip = kv.withCompression("gzip");

        assertThatThrownBy(() -> gzip.put(PUT.toBuilder().setValue(huge).build()))
                .hasMessageStartingWith("RESOURCE_EXHAUSTED");
        assertThatThrownBy(() ->
                        gzip.rangeStream(GET.toBuilder().setKey(huge).build()).next())
                .hasMessageStartingWith("RESOURCE_EXHAUSTED");
        assertThat(gzip.put(PUT).getHeader().getRevision()).isEqualTo(2);
    }

    @Test
    void hasLeader_withoutOne_isRefusedAndOthersAreNot() {
        port.node.leader = 0;
        RangeRequest local = GET.toBuilder().setSerializable(true).build();

        refused(
                Status.Code.UNAVAILABLE,
                "etcdserver: no leader",
                () -> with("hasleader", "true").range(local));
        assertThat(with("hasleader", "false").range(local).getCount()).isZero();
        assertThat(kv.range(local).getCount()).isZero();
        port.node.leader = 5;
        assertThat(with("hasleader", "true").range(local).getCount()).isZero();
    }

    @Test
    void learner_answersStatusAndSerializableReadsOnly() {
        port.node.learner = true;
        String text = "etcdserver: rpc not supported for learner";

        refused(Status.Code.UNAVAILABLE, text, () -> kv.put(PUT));
        refused(Status.Code.UNAVAILABLE, text, () -> kv.range(GET));
        for (String version : List.of("3.4", "3.5", "3.5.30", "three")) {
            refused(
                    Status.Code.UNAVAILABLE,
                    text,
                    () -> with("client-api-version", version).put(PUT));
        }
        for (String version : List.of("3.6", "3.7.1", "3.10", "4.0")) {
            refused(
                    Status.Code.FAILED_PRECONDITION,
                    text,
                    () -> with("client-api-version", version).put(PUT));
        }
        assertThat(kv.range(GET.toBuilder().setSerializable(true).build()).getCount())
                .isZero();
        assertThat(MaintenanceGrpc.newBlockingStub(port.channel())
                        .status(StatusRequest.getDefaultInstance())
                        .getIsLearner())
                .isTrue();
    }

    @Test
    void unknownMethod_isUnimplemented() {
        MethodDescriptor<RangeRequest, PutResponse> unknown = KVGrpc.getRangeMethod().toBuilder(
                        KVGrpc.getRangeMethod().getRequestMarshaller(),
                        KVGrpc.getPutMethod().getResponseMarshaller())
                .setFullMethodName("etcdserverpb.KV/Unheard")
                .build();

        assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(port.channel(), unknown, port.options(), GET))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        failure -> assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.UNIMPLEMENTED));
    }

    @Test
    void health_isServing() {
        assertThat(HealthGrpc.newBlockingStub(port.channel())
                        .check(HealthCheckRequest.getDefaultInstance())
                        .getStatus())
                .isEqualTo(ServingStatus.SERVING);
    }

    @Test
    void close_withACallUnderWay_endsItSoon() {
        port.node.silent = true;
        ListenableFuture<PutResponse> response =
                KVGrpc.newFutureStub(port.channel()).put(PUT);
        Awaitility.await().until(() -> port.node.unanswered.size() == 1);

        port.port.close();

        Awaitility.await().atMost(Duration.ofSeconds(5)).until(response::isDone);
    }

    private KVGrpc.KVBlockingStub with(String name, String value) {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
        return kv.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    private static void refused(Status.Code code, String text, Runnable call) {
        assertThatThrownBy(call::run).isInstanceOfSatisfying(StatusRuntimeException.class, failure -> {
            assertThat(failure.getStatus().getDescription()).isEqualTo(text);
            assertThat(failure.getStatus().getCode()).isEqualTo(code);
        });
    }
}
