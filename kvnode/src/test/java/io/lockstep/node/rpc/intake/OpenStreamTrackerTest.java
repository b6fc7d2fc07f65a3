package io.lockstep.node.rpc.intake;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.JsonPaths;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.RpcMetrics;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.TestLimits;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class OpenStreamTrackerTest {
    private static final StreamRpc<WatchRequest, WatchResponse> RPC =
            new StreamRpc<>(WatchGrpc.getWatchMethod(), AccessRule.KEYS, JsonPaths.json("watch"), 1, call -> null);

    @AutoClose
    private final FakeNode node = new FakeNode();

    private final RpcMetrics.ForMethod metrics = new RpcMetrics(new PrometheusRegistry()).of(RPC.method());
    private final OpenStreamTracker tracker = new OpenStreamTracker(
            node.services(),
            TestLimits.DEFAULTS.with(new RpcLimits.Streams(100, Duration.ofSeconds(3), Duration.ofMinutes(5))),
            call -> Optional.empty());
    private int visits;
    private int sent;

    @Test
    void idleStream_isVisitedAFewTimesAMinute() {
        open(1);
        long startNanos = System.nanoTime();

        for (int tick = 0; tick < 600; tick++) {
            tracker.onTick(startNanos + TimeUnit.MILLISECONDS.toNanos(100L * tick));
        }

        assertThat(visits).isBetween(1, 5);
    }

    @Test
    void connection_thatLeaksStreams_leavesSomeForOthers() {
        assertThat(IntStream.range(0, 200).filter(i -> open(1)).count()).isBetween(50L, 95L);
        assertThat(open(2)).isTrue();
    }

    @Test
    void stream_thatLosesItsPermissionBetweenTwoTicks_sendsNothingMore() {
        AtomicBoolean permitted = new AtomicBoolean(true);
        var stream = new StreamCall<>(new CountingOutlet(), RPC, metrics, RpcCall.beginStream(), false, 1);
        stream.setPermissionCheck(() -> {
            if (!permitted.get()) {
                throw new KvException.Rejected(KvError.PERMISSION_DENIED);
            }
        });
        stream.send(WatchResponse.getDefaultInstance());

        permitted.set(false);
        stream.send(WatchResponse.getDefaultInstance());

        assertThat(sent).isOne();
        assertThat(stream.isOver()).isTrue();
    }

    private boolean open(int clientPort) {
        RpcCall opened = RpcCall.beginStream();
        opened.setClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort));
        return tracker.begin(new StreamCall<>(new CountingOutlet(), RPC, metrics, opened, false, 1));
    }

    private final class CountingOutlet implements StreamCall.Outlet<WatchResponse> {
        @Override
        public boolean isReady() {
            visits++;
            return true;
        }

        @Override
        public void send(WatchResponse answer) {
            sent++;
        }

        @Override
        public void close(Status status) {}
    }
}
