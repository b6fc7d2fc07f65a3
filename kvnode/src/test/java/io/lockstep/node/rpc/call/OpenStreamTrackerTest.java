package io.lockstep.node.rpc.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.TestCalls;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.serve.watch.EncodedEvents;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class OpenStreamTrackerTest {
    private static final String WATCH = WatchGrpc.getWatchMethod().getFullMethodName();

    @AutoClose
    private final FakeNode node = new FakeNode();

    private final OpenStreamTracker tracker = new OpenStreamTracker(
            node.services(),
            TestLimits.DEFAULTS.with(new RpcLimits.Streams(100, Duration.ofSeconds(3), Duration.ofMinutes(5))));

    private int sent;

    @Test
    void connection_thatLeaksStreams_leavesSomeForOthers() {
        assertThat(IntStream.range(0, 200).filter(i -> open(1)).count()).isBetween(50L, 95L);
        assertThat(open(2)).isTrue();
    }

    @Test
    void stream_thatLosesItsPermissionBetweenTwoTicks_sendsNothingMore() {
        AtomicBoolean permitted = new AtomicBoolean(true);
        var stream = new StreamCall<>(new CountingOutlet(), WATCH, RpcCall.beginStream(), 1);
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
        RpcCall opened = TestCalls.from(new InetSocketAddress(InetAddress.getLoopbackAddress(), clientPort), null);
        try {
            tracker.begin(new StreamCall<>(new CountingOutlet(), WATCH, opened, 1));
            return true;
        } catch (KvException refused) {
            return false;
        }
    }

    private final class CountingOutlet implements StreamCall.Outlet<WatchResponse> {
        @Override
        public boolean isReady() {

            return true;
        }

        @Override
        public void send(WatchResponse response, List<EncodedEvents> events) {
            sent++;
        }

        @Override
        public void close(Status status) {}
    }
}
