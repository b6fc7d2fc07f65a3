package io.lockstep.node.rpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeRequest.SortOrder;
import io.lockstep.api.RangeRequest.SortTarget;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RangeStreamResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.TestCalls;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.caller.Caller;
import io.lockstep.node.rpc.port.ClientServicesFactory;
import io.lockstep.node.rpc.response.ResponseMemory;
import io.lockstep.node.serve.watch.EncodedEvents;
import io.lockstep.node.state.apply.ChangingState;
import io.lockstep.node.state.mvcc.ReadView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** RangeStream over a real state, with clients that take what the test allows. Everything runs on the test's thread. */
class RangeStreamServiceTest {
    private static final int CHUNKS = 10;
    private static final RangeRequest ALL = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .build();

    /** A turn needs memory for seven chunks, so a client waits once it has five unread ones. */
    private static final RpcLimits LIMITS = new RpcLimits(
            TestLimits.DEFAULTS.requests(),
            TestLimits.DEFAULTS.reads(),
            new RpcLimits.Calls(100, 100, 12L * RangeChunkReader.CHUNK_BYTES),
            TestLimits.DEFAULTS.streams());

    @TempDir
    Path directory;

    @AutoClose
    private final FakeNode node = new FakeNode();

    private final ResponseMemory memory = TestCalls.memory(LIMITS, node.admission);
    private final List<Client> clients = new ArrayList<>();
    private ChangingState state;
    private RpcMethodTable table;

    @BeforeEach
    void fill() {
        state = new ChangingState(directory);
        for (int key = 0; key < CHUNKS; key++) {
            state.put("k" + key, "v".repeat(RangeChunkReader.CHUNK_BYTES));
        }
        node.views = state::view;
        table = ClientServicesFactory.table(node.services(), LIMITS, Runnable::run, node.health());
    }

    @AfterEach
    void close() {
        clients.forEach(Client::leave);
        state.close();
    }

    private final class Client implements StreamCall.Outlet<RangeStreamResponse> {
        final List<RangeResponse> chunks = new ArrayList<>();
        final StreamCall<RangeStreamResponse> call;
        final StreamListener<RangeRequest> listener;
        String end = "open";
        int allowed;

        @SuppressWarnings("unchecked")
        Client(RangeRequest.Builder request, int allowed, String... headers) {
            String name = KVGrpc.getRangeStreamMethod().getFullMethodName();
            var rpc = (StreamRpc<RangeRequest, RangeStreamResponse>) TestCalls.rpc(table, name);
            Metadata metadata = new Metadata();
            for (int i = 0; i < headers.length; i += 2) {
                metadata.put(Metadata.Key.of(headers[i], Metadata.ASCII_STRING_MARSHALLER), headers[i + 1]);
            }
            Caller caller = Caller.LOCAL.with(
                    metadata, FakeNode.CLUSTER_ID, node.services().status().site());
            RpcCall opened = TestCalls.withMemory(caller, memory.open(null, 1));
            this.allowed = allowed;
            this.call = new StreamCall<>(this, name, opened, TimeUnit.HOURS.toNanos(1));
            this.listener = rpc.handler().open(call);
            clients.add(this);
            try {
                listener.onRequest(request.build());
            } catch (KvException refused) {
                call.fail(refused);
            }
        }

        void allow(int more) {
            allowed += more;
            listener.onReady();
        }

        /** Does what the port does at the end of a stream. */
        void leave() {
            call.opened().cancel();
            call.opened().reservation().close();
            call.close(Status.CANCELLED);
            listener.onEnd();
        }

        @Override
        public boolean isReady() {
            return chunks.size() < allowed;
        }

        @Override
        public void send(RangeStreamResponse response, List<EncodedEvents> events) {
            chunks.add(response.getRangeResponse());
        }

        @Override
        public void close(Status status) {
            end = status.isOk() ? "OK" : status.getCode() + ": " + status.getDescription();
        }
    }

    private String outcome(RangeRequest.Builder request, String... headers) {
        Client client = new Client(request, Integer.MAX_VALUE, headers);
        client.leave();
        return client.end.equals("OK")
                ? client.chunks.get(CHUNKS - 1).getHeader().getServed().name()
                : client.end;
    }

    @Test
    void slowClient_getsNoMoreThanItTakes_andHoldsOneChunk() {
        Client client = new Client(ALL.toBuilder(), 1);
        assertThat(client.chunks).hasSize(1);
        client.allow(6);
        assertThat(client.chunks).hasSize(7);
        assertThat(memory.heldBytes())
                .isBetween(1L * RangeChunkReader.CHUNK_BYTES, RangeChunkReader.CHUNK_BYTES + 100L);

        client.allow(CHUNKS);

        assertThat(client.end).isEqualTo("OK");
        assertThat(client.chunks).hasSize(CHUNKS);
        assertThat(node.gates).hasValue(1);
    }

    @Test
    void clientThatLeaves_releasesItsViewAndItsMemory() {
        ReadView read = state.view();
        read.close();
        Client client = new Client(ALL.toBuilder(), 1);
        state.put("other", "a newer view");
        assertThat(read.range(ALL.toBuilder().setCountOnly(true).build()).count())
                .isEqualTo(CHUNKS);

        client.leave();

        assertThat(read.tryAcquire()).isFalse();
        assertThat(memory.heldBytes()).isZero();
    }

    @Test
    void stream_withoutMemory_waitsForItOrLeaves() {
        List<Client> stalled =
                Stream.generate(() -> new Client(ALL.toBuilder(), 1)).limit(5).toList();
        Client leaving = new Client(ALL.toBuilder(), CHUNKS + 1);
        Client waiting = new Client(ALL.toBuilder(), CHUNKS + 1);
        assertThat(waiting.chunks).isEmpty();
        leaving.leave();
        stalled.get(0).leave();
        assertThat(waiting.end).isEqualTo("OK");
        assertThat(leaving.chunks).isEmpty();

        ReadView read = state.view();
        read.close();
        state.put("other", "a newer view");
        clients.forEach(Client::leave);
        assertThat(read.tryAcquire()).isFalse();
        assertThat(memory.heldBytes()).isZero();
    }

    @Test
    void request_thatCanNotBeStreamed_isRefusedInEtcdsWords() {
        String sorted = "UNIMPLEMENTED: RangeStream does not support custom sort orders";
        String filtered = "UNIMPLEMENTED: RangeStream does not support revision filters";

        assertThat(outcome(ALL.toBuilder().clearKey().setSortOrder(SortOrder.DESCEND)))
                .isEqualTo("INVALID_ARGUMENT: etcdserver: key is not provided");
        assertThat(outcome(ALL.toBuilder().setSortOrderValue(9)))
                .isEqualTo("INVALID_ARGUMENT: etcdserver: invalid sort option");
        assertThat(outcome(ALL.toBuilder().setSortOrder(SortOrder.DESCEND).setMinModRevision(1)))
                .isEqualTo(sorted);
        assertThat(outcome(ALL.toBuilder().setSortTarget(SortTarget.MOD))).isEqualTo(sorted);
        assertThat(outcome(ALL.toBuilder().setMinModRevision(1))).isEqualTo(filtered);
        assertThat(outcome(ALL.toBuilder().setMaxModRevision(1))).isEqualTo(filtered);
        assertThat(outcome(ALL.toBuilder().setMinCreateRevision(1))).isEqualTo(filtered);
        assertThat(outcome(ALL.toBuilder().setMaxCreateRevision(1))).isEqualTo(filtered);
        assertThat(outcome(ALL.toBuilder().setRevision(99)))
                .isEqualTo("OUT_OF_RANGE: " + KvError.FUTURE_REVISION.text());
        assertThat(outcome(ALL.toBuilder().setSortOrder(SortOrder.ASCEND))).isEqualTo("READ_PATH_LINEARIZABLE");
    }

    @Test
    void standbyWithoutItsSource_servesTheReadsThatRangeServes() {
        node.sourceFailure = KvError.SOURCE_UNREACHABLE;
        node.ageMillis = 400;

        assertThat(outcome(ALL.toBuilder())).endsWith(KvError.SOURCE_UNREACHABLE.text());
        assertThat(outcome(ALL.toBuilder().setSerializable(true))).isEqualTo("READ_PATH_STALE");
        assertThat(outcome(ALL.toBuilder().setMinRevision(1))).isEqualTo("READ_PATH_MIN_REVISION");
        assertThat(outcome(ALL.toBuilder().setMaxStalenessMillis(500))).isEqualTo("READ_PATH_BOUNDED");
        assertThat(outcome(ALL.toBuilder(), "lockstep-max-staleness", "300ms")).contains("up to 400 ms behind");
    }

    @Test
    void boundInMetadata_isAnsweredWithHowItWasServed() {
        Client client = new Client(ALL.toBuilder(), CHUNKS + 1, "lockstep-max-staleness", "1s");

        assertThat(client.call.opened().responseMetadata())
                .isEqualTo(Map.of("lockstep-served", "bounded", "lockstep-staleness-millis", "7"));
    }

    @Test
    void learner_servesStaleAndBoundedReadsOnly() {
        node.learner = true;
        String text = KvError.LEARNER_NOT_SUPPORTED.text();

        assertThat(outcome(ALL.toBuilder())).isEqualTo("UNAVAILABLE: " + text);
        assertThat(outcome(ALL.toBuilder(), "client-api-version", "3.7")).isEqualTo("FAILED_PRECONDITION: " + text);
        assertThat(outcome(ALL.toBuilder().setSerializable(true))).isEqualTo("READ_PATH_STALE");
        assertThat(outcome(ALL.toBuilder(), "lockstep-max-staleness", "1s")).isEqualTo("READ_PATH_BOUNDED");
    }
}
