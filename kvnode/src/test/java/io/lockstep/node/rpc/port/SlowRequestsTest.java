package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.node.base.admission.DropReason;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.JsonPaths;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.UnaryRpc;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Requests that arrive slowly. The timeout is an hour, and the test passes in the time of the tick that matters. */
class SlowRequestsTest {
    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final int MAX_CALLS = 1000;
    private static final MethodDescriptor<PutRequest, PutResponse> PUT = KVGrpc.getPutMethod();
    private static final byte[] REQUEST = RawHttp2.framed(PutRequest.newBuilder()
            .setValue(ByteString.copyFrom(new byte[1 << 20]))
            .build());
    private static final int FRAME_BYTES = 16_000;
    private static final RpcLimits LIMITS = new RpcLimits(
            new RpcLimits.Requests(2 << 20, 128, TIMEOUT),
            TestPort.LIMITS.reads(),
            new RpcLimits.Calls(MAX_CALLS, MAX_CALLS, 1 << 20),
            TestPort.LIMITS.streams());

    private final List<RpcCall> served = new CopyOnWriteArrayList<>();

    @AutoClose
    private final TestPort port = new TestPort(
            LIMITS, new RpcMethodTable(List.of(new UnaryRpc<>(PUT, AccessRule.KEYS, JsonPaths.NO_JSON, this::serve))));

    private final RawHttp2 client = new RawHttp2(port, new Http2Settings());
    private int newestStream = -1;

    SlowRequestsTest() throws IOException {}

    @AfterEach
    void disconnect() throws IOException {
        client.close();
    }

    private CompletableFuture<PutResponse> serve(PutRequest unused, RpcCall call) {
        served.add(call);
        return CompletableFuture.completedFuture(PutResponse.getDefaultInstance());
    }

    @Test
    void request_behindOthersOfItsConnection_getsItsWholeTimeOnceItHasArrived() throws IOException {
        begin(1);
        long tickNanos = trickleUntilTheTimeout();

        assertThat(finish(1, 1)).containsEntry("grpc-status", "0");
        assertThat(served.get(0).deadlineNanos() - tickNanos).isPositive();
    }

    @Test
    void request_onASilentConnection_timesOut() throws IOException {
        begin(1);
        sync();
        port.skip(TIMEOUT);

        assertThat(client.answer(1).fields).containsEntry("grpc-message", KvError.TIMEOUT.text());
        assertThat(port.node.admission.dropCount(DropReason.SLOW_REQUEST)).isOne();
    }

    @Test
    void tricklingRequests_thatHoldMostOpenCalls_timeOut() throws IOException {
        for (int i = 0; i < MAX_CALLS * 4 / 5; i++) {
            begin(1);
        }
        trickleUntilTheTimeout();

        assertThat(client.answer(1).fields).containsEntry("grpc-message", KvError.TIMEOUT.text());
    }

    @Test
    void tricklingRequests_thatHoldTheMemory_timeOutAndReleaseIt() throws Exception {
        do {
            begin(REQUEST.length - 1);
            sync();
        } while (!client.soFar(newestStream).ended);
        trickleUntilTheTimeout();

        assertThat(client.answer(1).fields).containsEntry("grpc-message", KvError.TIMEOUT.text());
        await().until(() -> port.metric("lockstep_open_calls") == 1);
        begin(1);
        assertThat(finish(newestStream, 1)).containsEntry("grpc-status", "0");
    }

    @Test
    void deadline_thatHasPassedOnArrival_isExceeded() throws IOException {
        client.headers(1, RawHttp2.headersOf(PUT).add("grpc-timeout", "1n"));
        client.data(1, RawHttp2.framed(PutRequest.getDefaultInstance()), true);

        assertThat(client.answer(1).fields).containsEntry("grpc-status", "4");
        assertThat(served).isEmpty();
    }

    /** Ticks when the open calls are older than the timeout, but their connection's last data is not. Returns that time. */
    private long trickleUntilTheTimeout() throws IOException {
        port.port.onTick(sync());
        long tickNanos = System.nanoTime() + TIMEOUT.toNanos();
        begin(1);
        sync();
        port.port.onTick(tickNanos);
        return tickNanos;
    }

    /** Returns a time at which the member has read all that was sent. */
    private long sync() throws IOException {
        client.ping().await(Http2FrameTypes.PING);
        return System.nanoTime();
    }

    private void begin(int bytes) throws IOException {
        newestStream += 2;
        client.headers(newestStream, RawHttp2.headersOf(PUT));
        send(newestStream, 0, bytes);
    }

    private Map<String, String> finish(int stream, int from) throws IOException {
        send(stream, from, REQUEST.length);
        return client.answer(stream).fields;
    }

    private void send(int stream, int from, int to) throws IOException {
        for (int start = from; start < to; start += FRAME_BYTES) {
            int end = Math.min(to, start + FRAME_BYTES);
            client.data(stream, Arrays.copyOfRange(REQUEST, start, end), end == REQUEST.length);
        }
    }
}
