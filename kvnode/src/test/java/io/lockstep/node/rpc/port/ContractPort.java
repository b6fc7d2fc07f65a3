package io.lockstep.node.rpc.port;

import static io.lockstep.node.rpc.AccessRule.KEYS;
import static io.lockstep.node.rpc.JsonPaths.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.SnapshotResponse;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.node.rpc.EchoStream;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.TestCalls;
import io.lockstep.node.rpc.UnaryRpc;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A port whose services do what the test says, with its clients and metrics. It allows one call and one stream at a time,
 * and its timeouts pass only if the test skips the time.
 */
final class ContractPort implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofHours(1);
    static final RpcLimits LIMITS = new RpcLimits(
            new RpcLimits.Requests(64 << 10, 128, TIMEOUT),
            TestPort.LIMITS.reads(),
            new RpcLimits.Calls(1, 1, TestPort.LIMITS.calls().maxResponseBytes()),
            new RpcLimits.Streams(1, TIMEOUT, TIMEOUT));
    static final SnapshotResponse BLOCK = SnapshotResponse.newBuilder()
            .setBlob(ByteString.copyFrom(new byte[32 << 10]))
            .build();
    private static final List<String> GAUGES = List.of(
            "lockstep_open_calls", "lockstep_open_streams", "lockstep_held_answer_bytes", "lockstep_http_held_bytes");

    /** A unary call that has reached its service, and ends when the test completes the response. */
    record Served(Message request, RpcCall call, CompletableFuture<Message> response) {}

    /** Serves the keep-alives. */
    final EchoStream echo = new EchoStream();

    /** How many blocks a snapshot sends, as fast as its client reads. It then stays open until the test ends it. */
    final AtomicInteger blocksLeft = new AtomicInteger(1);

    final CompletableFuture<StreamCall<SnapshotResponse>> snapshot = new CompletableFuture<>();
    final BlockingQueue<Served> served = new LinkedBlockingQueue<>();
    final TestPort port;

    /** Runs on the thread of the service. The test sets it before the call. */
    volatile Consumer<Served> onServed = served::add;

    private final List<RpcDefinition> rpcs = List.of(
            new UnaryRpc<>(KVGrpc.getPutMethod(), KEYS, json("kv/put"), this::serve),
            new UnaryRpc<>(KVGrpc.getRangeMethod(), KEYS, json("kv/range"), this::serve),
            new StreamRpc<>(MaintenanceGrpc.getSnapshotMethod(), KEYS, json("maintenance/snapshot"), 1, Snapshot::new),
            new StreamRpc<>(WatchGrpc.getWatchMethod(), KEYS, json("watch"), 1, call -> new Watch()),
            TestCalls.rpc(echo.table(), LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName()));
    private final EventLoopGroup clientLoop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<ContractCall> calls = new ArrayList<>();
    private final AtomicInteger skippedDays = new AtomicInteger();
    private CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);

    ContractPort() throws IOException {
        port = new TestPort(LIMITS, new RpcMethodTable(rpcs));
    }

    ContractCall open(ContractEntrance entrance, MethodDescriptor<?, ? extends Message> method) throws Exception {
        return open(entrance, method, null);
    }

    ContractCall open(
            ContractEntrance entrance, MethodDescriptor<?, ? extends Message> method, @Nullable Duration timeout)
            throws Exception {
        ContractCall call;
        if (entrance == ContractEntrance.IN_PROCESS) {
            CallOptions options =
                    timeout == null ? CallOptions.DEFAULT : CallOptions.DEFAULT.withDeadlineAfter(timeout);
            call = new ContractChannelCall<>(port.port.channel(), method, options);
        } else {
            RpcDefinition rpc = rpcs.stream()
                    .filter(row -> row.method() == method)
                    .findFirst()
                    .orElseThrow();
            ContractWireCall wire = new ContractWireCall(entrance, rpc);
            if (timeout != null) {
                wire.headers().set("grpc-timeout", timeout.toMillis() + "m");
            }
            call = wire.connect(clientLoop, port.address());
        }
        calls.add(call);
        return call;
    }

    Served awaitServed() throws InterruptedException {
        Served next = served.poll(1, TimeUnit.MINUTES);
        assertThat(next).as("a call that reaches its service").isNotNull();
        return next;
    }

    /** Skips more and more time, until the effect shows. That may also drop a connection that reads the metrics. */
    void skipTimeUntil(Callable<Boolean> effect) {
        await("the effect of a timeout")
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    port.port.onTick(System.nanoTime());
                    port.port.onTick(System.nanoTime() + TimeUnit.DAYS.toNanos(skippedDays.incrementAndGet()));
                    return effect.call();
                });
    }

    /** Begins a planned stop, and returns once an idle connection has been notified of it. */
    void beginStop() throws IOException {
        try (RawHttp2 idle = new RawHttp2(port, new Http2Settings())) {
            stopped = CompletableFuture.runAsync(port.port::close, task -> new Thread(task).start());
            idle.await(Http2FrameTypes.GO_AWAY);
        }
    }

    /** Returns the sum of the series that begin with this text. */
    long metric(String prefix) throws Exception {
        return sum(metrics(), prefix);
    }

    /** Waits until every call is counted once and released. Returns the code of each, as the metrics spell it. */
    List<String> awaitReleased() {
        return await("the release of all calls")
                .until(this::counts, Counts::isIdle)
                .codes();
    }

    private record Counts(long started, List<String> codes, List<String> held) {
        boolean isIdle() {
            return started == codes.size() && held.isEmpty();
        }
    }

    private Counts counts() throws Exception {
        List<String> metrics = metrics();
        List<String> codes = metrics.stream()
                .filter(line -> line.startsWith("grpc_server_handled_total{"))
                .flatMap(line ->
                        Collections.nCopies((int) value(line), line.replaceAll(".*grpc_code=\"(\\w+)\".*", "$1"))
                                .stream())
                .toList();
        List<String> held = GAUGES.stream()
                .filter(gauge -> !metrics.contains(gauge + " 0.0"))
                .toList();
        return new Counts(sum(metrics, "grpc_server_started_total{"), codes, held);
    }

    private List<String> metrics() throws Exception {
        return port.get("/metrics").body().lines().toList();
    }

    private static long sum(List<String> metrics, String prefix) {
        return metrics.stream()
                .filter(line -> line.startsWith(prefix))
                .mapToLong(ContractPort::value)
                .sum();
    }

    private static long value(String line) {
        return (long) Double.parseDouble(line.substring(line.lastIndexOf(' ')));
    }

    @Override
    public void close() {
        calls.forEach(ContractCall::close);
        clientLoop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
        stopped.join();
        port.close();
    }

    @SuppressWarnings("unchecked") // The test completes the future with a response of the method that it has called.
    private <R> CompletableFuture<R> serve(Message request, RpcCall call) {
        CompletableFuture<Message> response = new CompletableFuture<>();
        call.propagateCancellationTo(response);
        onServed.accept(new Served(request, call, response));
        return (CompletableFuture<R>) response;
    }

    private final class Snapshot implements StreamListener<SnapshotRequest> {
        private final StreamCall<SnapshotResponse> call;

        Snapshot(StreamCall<SnapshotResponse> call) {
            this.call = call;
        }

        @Override
        public CompletableFuture<?> onRequest(SnapshotRequest request) {
            snapshot.complete(call);
            onReady();
            return StreamRpc.DONE;
        }

        @Override
        public void onReady() {
            while (snapshot.isDone() && blocksLeft.get() > 0 && call.isReady()) {
                blocksLeft.decrementAndGet();
                call.send(BLOCK);
            }
        }

        @Override
        public void onEnd() {}
    }

    private static final class Watch implements StreamListener<WatchRequest> {
        @Override
        public CompletableFuture<?> onRequest(WatchRequest request) {
            throw new IllegalStateException("the request has reached its service");
        }

        @Override
        public void onEnd() {}
    }
}
