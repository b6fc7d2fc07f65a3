package io.lockstep.node.raft.transport;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/**
 * The clock that measures the timeouts of one connection. The clock stops while the connection's event loop is too busy
 * to read its socket, because the peer's response may already be waiting in the socket. Only the transport's timer
 * thread uses this class.
 */
final class ListeningClock {
    private final Supplier<Future<?>> nextPoll;
    private final long timeoutNanos;
    private Future<?> poll = CompletableFuture.completedFuture(null);
    private long tickNanos;
    private long nanos;

    ListeningClock(Supplier<Future<?>> nextPoll, long timeoutNanos, long nowNanos) {
        this.nextPoll = nextPoll;
        this.timeoutNanos = timeoutNanos;
        this.tickNanos = nowNanos;
    }

    /**
     * @param extensionNanos the clock runs so slowly that the timeout takes this much longer
     * @param isTiming whether a timeout is running; otherwise the event loop is left asleep
     */
    void tick(long nowNanos, long extensionNanos, boolean isTiming) {
        // A long gap between ticks is a pause of this process.
        double gapNanos = Math.min(nowNanos - tickNanos, timeoutNanos / 4);
        tickNanos = nowNanos;
        if (poll.isDone()) {
            nanos += (long) (gapNanos * timeoutNanos / (timeoutNanos + extensionNanos));
            poll = isTiming ? nextPoll.get() : poll;
        }
    }

    long nanos() {
        return nanos;
    }
}
