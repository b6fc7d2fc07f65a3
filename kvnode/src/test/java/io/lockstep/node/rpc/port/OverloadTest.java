package io.lockstep.node.rpc.port;

import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.http.HttpLimits;
import io.lockstep.node.rpc.limit.LargeResponseSpooler;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the port does with more than it can serve, stage by stage. */
@Tag("full")
class OverloadTest {
    private static final PutRequest PUT = putRequest("k");
    private static final RangeRequest GET = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setSerializable(true)
            .build();

    private TestPort port;

    @AfterEach
    void stop() {
        port.close();
    }

    private void start(int maxCallsPerConnection, int maxOpenCalls, long maxResponseBytes) throws IOException {
        start(maxCallsPerConnection, maxOpenCalls, maxResponseBytes, Duration.ofSeconds(7));
    }

    private void start(int maxCallsPerConnection, int maxOpenCalls, long maxResponseBytes, Duration requestTimeout)
            throws IOException {
        RpcLimits limits = limits(maxCallsPerConnection, maxOpenCalls, maxResponseBytes, requestTimeout);
        port = new TestPort(limits, HttpLimits.of(limits));
    }

    private static RpcLimits limits(
            int maxCallsPerConnection, int maxOpenCalls, long maxResponseBytes, Duration requestTimeout) {
        return new RpcLimits(
                new RpcLimits.Requests(8 << 20, 128, requestTimeout),
                new RpcLimits.Reads(2, 100, Duration.ofSeconds(1)),
                new RpcLimits.Calls(maxCallsPerConnection, maxOpenCalls, maxResponseBytes),
                new RpcLimits.Streams(100, Duration.ofSeconds(3), Duration.ofMinutes(5)));
    }

    @Test
    void callWhoseRequestNeverComes_givesItsPlaceBack() throws Exception {
        start(100, 3, 1 << 20, Duration.ofSeconds(1));
        List<Status> ends = new CopyOnWriteArrayList<>();
        // A client of streams has its call begin before it has a request.
        MethodDescriptor<PutRequest, PutResponse> put = KVGrpc.getPutMethod().toBuilder()
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .build();
        for (int i = 0; i < 3; i++) {
            ClientCall<PutRequest, PutResponse> call = port.channel().newCall(put, CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ends.add(status);
                        }
                    },
                    new Metadata());
            call.request(1);
        }
        await().until(() -> openCalls() == 3);
        assertThatThrownBy(() -> kv().range(GET)).hasMessageContaining("etcdserver: too many requests");

        await().until(() -> ends.size() == 3);

        assertThat(ends).allSatisfy(end -> assertThat(end.getDescription()).isEqualTo("etcdserver: request timed out"));
        await().until(() -> openCalls() == 0);
        assertThat(kv().range(GET).getCount()).isZero();
        assertThat(port.node.proposed).isEmpty();
    }

    private List<ListenableFuture<PutResponse>> silentPuts(int count) {
        port.node.silent = true;
        List<ListenableFuture<PutResponse>> puts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            puts.add(KVGrpc.newFutureStub(port.channel()).put(PUT));
        }
        return puts;
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(port.channel()).withDeadlineAfter(Duration.ofSeconds(10));
    }

    @Test
    void call_beyondThoseOfItsConnection_waitsAtTheClient() throws Exception {
        start(3, 100, 1 << 20);
        kv().range(GET); // the connection is there, and its client knows how much it takes
        silentPuts(5);
        await().until(() -> port.node.unanswered.size() == 3);
        // A call of another connection is taken in meanwhile, so the two were not merely late.
        ManagedChannel other =
                NettyChannelBuilder.forAddress(port.address()).usePlaintext().build();
        KVGrpc.newFutureStub(other).put(PUT);
        await().until(() -> port.node.unanswered.size() == 4);
        port.node.unanswered.get(0).completeExceptionally(new KvException.Failed(KvError.TIMEOUT));
        await().untilAsserted(() -> assertThat(port.node.unanswered).hasSize(5));
        other.shutdownNow();
    }

    @Test
    void call_beyondThoseOfTheNode_isRefusedAndOthersMakeRoom() throws Exception {
        start(100, 2, 1 << 20);
        List<ListenableFuture<PutResponse>> puts = silentPuts(2);
        await().until(() -> port.node.unanswered.size() == 2);
        assertThatThrownBy(() -> kv().range(GET)).hasMessageContaining(KvError.TOO_MANY_REQUESTS.text());
        assertThat(port.post("/v3/kv/range", "{\"key\":\"aw==\"}").body()).contains(KvError.TOO_MANY_REQUESTS.text());
        assertThat(port.get("/metrics").body()).as("pages go on").contains("lockstep_open_calls 2.0");

        puts.forEach(put -> put.cancel(true));
        await().ignoreExceptions().until(() -> kv().range(GET).hasHeader());
    }

    /** The client asks for a large response and then takes nothing of it. */
    private ClientCall<RangeRequest, RangeResponse> slowRead() {
        ClientCall<RangeRequest, RangeResponse> call =
                port.channel().newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(GET);
        call.halfClose();
        return call;
    }

    @Test
    void response_notTakenByItsClientInTime_isGivenUpAndOthersReadAgain(@TempDir Path temp) throws Exception {
        FakeNode node = new FakeNode();
        Duration timeout = Duration.ofMillis(500);
        node.spooler = new LargeResponseSpooler(
                temp,
                new LargeResponseSpooler.Limits(4 << 20, 10, Duration.ofSeconds(10), timeout, 1 << 20, 0),
                node.admission);
        RpcLimits limits = limits(100, 100, 1 << 20, Duration.ofSeconds(7));
        port = new TestPort(node, limits, HttpLimits.of(limits), Optional.empty());
        kv().put(PUT.toBuilder()
                .setValue(ByteString.copyFrom(new byte[4 << 20]))
                .build());
        slowRead();

        await().until(() -> port.metric("lockstep_unread_answers_given_up_total") == 1);

        await().until(() -> heldBytes() == 0 && openCalls() == 0);
        assertThat(node.admission.dropCount(DropReason.UNREAD_RESPONSE)).isOne();
        RangeRequest absent =
                GET.toBuilder().setKey(ByteString.copyFromUtf8("absent")).build();
        assertThat(kv().range(absent).hasHeader()).isTrue();
    }

    @Test
    void httpResponses_notTakenByTheirClient_areNotPiledUp() throws Exception {
        start(100, 100, 256 << 20);
        kv().put(PUT.toBuilder()
                .setValue(ByteString.copyFrom(new byte[1 << 20]))
                .build());
        byte[] body = "{\"key\":\"aw==\",\"serializable\":true}".getBytes(StandardCharsets.US_ASCII);
        byte[] request = ("POST /v3/kv/range HTTP/1.1\r\nhost: x\r\ncontent-length: " + body.length + "\r\n\r\n"
                        + new String(body, StandardCharsets.US_ASCII))
                .getBytes(StandardCharsets.US_ASCII);
        try (Socket socket = port.connect()) {
            OutputStream out = socket.getOutputStream();
            for (int i = 0; i < 64; i++) {
                out.write(request);
            }
            out.flush();
            await().until(() -> heldBytes() > 0);
            assertThat(heldBytes()).as("of 64 answers").isLessThan(8 << 20);
            byte[] taken = new byte[1 << 16];
            long total = 0;
            while (total < 64L << 20) {
                total += socket.getInputStream().read(taken);
                assertThat(heldBytes()).isLessThan(8 << 20);
            }
        }
    }

    private double heldBytes() throws Exception {
        return port.metric("lockstep_held_answer_bytes");
    }

    private double openCalls() throws Exception {
        return port.metric("lockstep_open_calls");
    }
}
