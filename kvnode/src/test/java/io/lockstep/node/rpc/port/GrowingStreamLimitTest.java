package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseKeepAliveRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.JsonPaths;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.UnaryRpc;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One connection to a member that allows any number of streams, as etcd does. */
@Tag("full")
class GrowingStreamLimitTest {
    private static final int FIRST_LIMIT = 8_192;
    private static final int CALLS = FIRST_LIMIT + 100;
    private static final RpcLimits LIMITS = new RpcLimits(
            new RpcLimits.Requests(1 << 20, 128, Duration.ofHours(1)),
            TestPort.LIMITS.reads(),
            new RpcLimits.Calls(Integer.MAX_VALUE, 4 * CALLS, 1 << 20),
            new RpcLimits.Streams(4 * CALLS, Duration.ofHours(1), Duration.ofHours(1)));

    private final AtomicInteger puts = new AtomicInteger();
    private final AtomicInteger keepAlives = new AtomicInteger();

    @AutoClose
    private final TestPort port = new TestPort(
            LIMITS,
            new RpcMethodTable(List.of(
                    new UnaryRpc<>(KVGrpc.getPutMethod(), AccessRule.KEYS, JsonPaths.NO_JSON, (request, call) -> {
                        puts.incrementAndGet();
                        return new CompletableFuture<>();
                    }),
                    new StreamRpc<>(
                            LeaseGrpc.getLeaseKeepAliveMethod(),
                            AccessRule.KEYS,
                            JsonPaths.NO_JSON,
                            1,
                            call -> new KeepAliveCounter()))));

    GrowingStreamLimitTest() throws IOException {}

    @Test
    void burstOfPuts_staysAtTheClient_soThatItsKeepAliveOvertakesIt() throws Exception {
        var renewals = keepAlive();
        awaitCount(keepAlives, 1);

        for (int i = 0; i < CALLS; i++) {
            KVGrpc.newFutureStub(port.channel()).put(PutRequest.getDefaultInstance());
        }
        awaitCount(puts, FIRST_LIMIT - 1);
        renewals.sendMessage(LeaseKeepAliveRequest.getDefaultInstance());

        awaitCount(keepAlives, 2);
        assertThat(puts).hasValue(FIRST_LIMIT - 1);
    }

    @Test
    void streams_thatStayOpen_raiseTheLimit() {
        for (int i = 0; i < CALLS; i++) {
            keepAlive();
        }

        awaitCount(keepAlives, CALLS);
    }

    private ClientCall<LeaseKeepAliveRequest, ?> keepAlive() {
        var call = port.channel().newCall(LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(LeaseKeepAliveRequest.getDefaultInstance());
        return call;
    }

    private static void awaitCount(AtomicInteger count, int least) {
        await().atMost(Duration.ofMinutes(1)).until(() -> count.get() >= least);
    }

    private final class KeepAliveCounter implements StreamListener<LeaseKeepAliveRequest> {
        @Override
        public CompletableFuture<?> onRequest(LeaseKeepAliveRequest request) {
            keepAlives.incrementAndGet();
            return StreamRpc.DONE;
        }

        @Override
        public void onEnd() {}
    }
}
