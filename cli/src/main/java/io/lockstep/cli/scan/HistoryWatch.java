package io.lockstep.cli.scan;

import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KvClient;
import io.lockstep.client.Watch;
import io.lockstep.client.internal.stream.WatchResponseQueue;
import java.time.Duration;
import java.util.Optional;

/**
 * A watch whose responses the command fetches one by one. The timeout runs only while the command waits for a
 * response, so a slow reader of its output can't cause it.
 */
public final class HistoryWatch implements AutoCloseable {
    private final WatchResponseQueue responses = new WatchResponseQueue();
    private final Watch watch;

    /** Watches all keys, with their previous values. */
    public HistoryWatch(KvClient site, long firstRevision) {
        this(
                site,
                WatchCreateRequest.newBuilder()
                        .setKey(PagedKeyReader.ZERO)
                        .setRangeEnd(PagedKeyReader.ZERO)
                        .setStartRevision(firstRevision)
                        .setPrevKv(true)
                        .build());
    }

    public HistoryWatch(KvClient site, WatchCreateRequest request) {
        watch = site.raw().watch(request, responses);
    }

    /** Requests a progress notification. A watch that has caught up then gets a response without events. */
    public void askProgress() {
        watch.askProgress();
    }

    /**
     * Returns whole revisions, or the compact revision if the next one has been compacted.
     *
     * @throws CommandFailed if the site refuses the watch, or sends nothing in time
     */
    public WatchResponse next(Duration timeout) {
        return poll(timeout)
                .orElseThrow(() -> new CommandFailed("the list is incomplete: the site has sent no change for "
                        + timeout.toSeconds() + " s; see \"kv endpoint health\", then run the command again"));
    }

    /** As {@link #next}, but empty if nothing comes in time. */
    public Optional<WatchResponse> poll(Duration timeout) {
        WatchResponse response = pollAny(timeout).orElse(null);
        if (response != null && response.getCanceled() && response.getCompactRevision() == 0) {
            throw new CommandFailed(
                    "the list is incomplete: the site's changes can't be watched: " + response.getCancelReason());
        }
        return Optional.ofNullable(response);
    }

    /** As {@link #poll}, but a refusal is a response too. */
    public Optional<WatchResponse> pollAny(Duration timeout) {
        try {
            return responses.poll(timeout);
        } catch (InterruptedException ended) {
            throw InterruptibleWait.interrupted();
        }
    }

    @Override
    public void close() {
        watch.close();
        responses.close();
    }
}
