package io.lockstep.proto.host;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Replaces gRPC's reconnection backoff, which grows to two minutes and can't be configured. Calls fail at once during
 * the backoff, even if the member is back.
 *
 * <p>While a channel that can't connect is in use, it retries about once a second, however many calls there are. An
 * unused channel becomes idle: it reconnects at the next call, which waits for the connection.
 *
 * <p>gRPC waits for ever for a server that has accepted a connection and says nothing, such as a proxy without a backend.
 * It does not show such an attempt once the channel has failed. So a channel in plain text starts afresh after every ten
 * seconds without a connection. With TLS, Netty ends the handshake after the same time.
 *
 * @param wasUsed returns whether the channel was used since the previous check
 */
public record ReconnectTimer(
        ManagedChannel channel, ScheduledExecutorService timer, BooleanSupplier wasUsed, boolean isPlain) {
    private static final long PAUSE_MILLIS = 1000;
    private static final int MAX_PAUSES_WITHOUT_CONNECTION = 10;

    public void start() {
        watch(0);
    }

    private void watch(int pauses) {
        ConnectivityState state = channel.getState(false);
        if (lacksConnection(state)) {
            retryLater(pauses + 1);
        } else if (state != ConnectivityState.SHUTDOWN) {
            channel.notifyWhenStateChanged(state, this::start);
        }
    }

    private boolean lacksConnection(ConnectivityState state) {
        return state == ConnectivityState.TRANSIENT_FAILURE || (isPlain && state == ConnectivityState.CONNECTING);
    }

    private void retryLater(int pauses) {
        try {
            timer.schedule(() -> retry(pauses), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException isClosed) {
            // The channel's owner is closed, so it needs no connection.
        }
    }

    private void retry(int pauses) {
        ConnectivityState state = channel.getState(false);
        if (isPlain && pauses == MAX_PAUSES_WITHOUT_CONNECTION && lacksConnection(state)) {
            channel.enterIdle();
        } else if (state == ConnectivityState.TRANSIENT_FAILURE) {
            if (wasUsed.getAsBoolean()) {
                channel.resetConnectBackoff();
            } else {
                channel.enterIdle();
            }
        }
        watch(pauses % MAX_PAUSES_WITHOUT_CONNECTION);
    }
}
