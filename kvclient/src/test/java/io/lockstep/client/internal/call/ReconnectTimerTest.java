package io.lockstep.client.internal.call;

import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.proto.host.ReconnectTimer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
final class ReconnectTimerTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void channel_whoseAttemptHangsAtASilentServer_reachesTheMemberThatFollows(boolean hasFailedBefore)
            throws Exception {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), TestPortAllocator.take());
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(address).usePlaintext().build();
        ScheduledThreadPoolExecutor timer = new TenTimesFaster();
        Server member = NettyServerBuilder.forAddress(address).build();
        try {
            new ReconnectTimer(channel, timer, () -> true, true).start();
            if (hasFailedBefore) {
                await().atMost(TIMEOUT).until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
            }
            Socket silent = acceptOne(address, channel);
            try (silent) {
                member.start();
                await().atMost(TIMEOUT).until(() -> channel.getState(true) == ConnectivityState.READY);
            }
        } finally {
            timer.shutdownNow();
            channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
            member.shutdownNow().awaitTermination();
        }
    }

    private static Socket acceptOne(InetSocketAddress address, ManagedChannel channel) throws Exception {
        try (ServerSocket listener = new ServerSocket(address.getPort(), 1, address.getAddress())) {
            listener.setSoTimeout(100);
            return await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(
                            () -> {
                                channel.getState(true);
                                return listener.accept();
                            },
                            Socket::isConnected);
        }
    }

    private static final class TenTimesFaster extends ScheduledThreadPoolExecutor {
        TenTimesFaster() {
            super(1);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            return super.schedule(task, delay / 10, unit);
        }
    }
}
