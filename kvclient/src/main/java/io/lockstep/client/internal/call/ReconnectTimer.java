package io.lockstep.client.internal.call;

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
 * @param wasUsed returns whether the channel was used since the previous check
 */
record ReconnectTimer(ManagedChannel channel, ScheduledExecutorService timer, BooleanSupplier wasUsed) {
    private static final long PAUSE_MILLIS = 1000;

    void start() {
        ConnectivityState state = channel.getState(false);
        if (state == ConnectivityState.TRANSIENT_FAILURE) {
            retryLater();
        } else if (state != ConnectivityState.SHUTDOWN) {
            channel.notifyWhenStateChanged(state, this::start);
        }
    }

    private void retryLater() {
        try {
            timer.schedule(this::retry, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException clientIsClosed) {
            // The client is closed, so it needs no connection.
        }
    }

    private void retry() {
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            if (wasUsed.getAsBoolean()) {
                channel.resetConnectBackoff();
            } else {
                channel.enterIdle();
            }
        }
        start();
    }
}
