package io.lockstep.client.internal.call;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Replaces grpc's pauses between two attempts to connect, which grow to two minutes and can't be configured. Calls fail at once during
 * such a pause, even if the member is back.
 *
 * <p>A channel that can't connect tries again about once a second while it is in use, however many calls there are. Otherwise it becomes
 * idle: it makes no attempt until the next call, which then waits for the outcome.
 *
 * @param wasUsed whether the channel was used since this was last asked
 */
record Reconnection(ManagedChannel channel, ScheduledExecutorService timer, BooleanSupplier wasUsed) {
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
            var unused = timer.schedule(this::retry, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException clientIsClosed) {
            // There is nothing to connect any more.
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
