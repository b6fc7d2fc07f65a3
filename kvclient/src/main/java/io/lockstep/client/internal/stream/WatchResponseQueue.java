package io.lockstep.client.internal.stream;

import io.lockstep.api.WatchResponse;
import io.lockstep.client.WatchListener;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Lets a thread poll the responses of a watch one by one. A compaction or a refusal arrives as a response with
 * {@code canceled} set.
 */
public final class WatchResponseQueue implements WatchListener, AutoCloseable {
    /** Filled by the client's listener thread, emptied by the reader. */
    private final BlockingQueue<WatchResponse> responses = new ArrayBlockingQueue<>(1);

    /** Returns empty if nothing comes in time. */
    public Optional<WatchResponse> poll(Duration timeout) throws InterruptedException {
        return Optional.ofNullable(responses.poll(timeout.toNanos(), TimeUnit.NANOSECONDS));
    }

    @Override
    public void onAnswer(WatchResponse response) {
        try {
            responses.put(response);
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void onCompacted(WatchResponse response) {
        onAnswer(response);
    }

    @Override
    public void onRefused(String reason) {
        onAnswer(WatchResponse.newBuilder()
                .setCanceled(true)
                .setCancelReason(reason)
                .build());
    }

    /** Releases a listener that waits for space. Close the watch first. */
    @Override
    public void close() {
        responses.clear();
    }
}
