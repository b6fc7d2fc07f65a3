package io.lockstep.node.rpc.lock;

import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.node.serve.watch.SharedEvents;
import io.lockstep.node.serve.watch.WatchHub;
import io.lockstep.node.serve.watch.WatchResponseSink;
import io.lockstep.node.serve.watch.WatchStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An internal watch that waits for its first events. It yields none if their history is compacted. */
final class OneShotWatch implements WatchResponseSink {
    private final CompletableFuture<List<Event>> changed = new CompletableFuture<>();

    private OneShotWatch() {}

    /**
     * Starts a watch. The future completes on the watch thread, so its callbacks must not block. Cancelling the future
     * ends the watch.
     */
    static CompletableFuture<List<Event>> next(WatchHub hub, WatchCreateRequest request) {
        OneShotWatch watch = new OneShotWatch();
        WatchStream stream = hub.open(watch);
        watch.changed.whenComplete((done, failure) -> stream.close());
        stream.create(request);
        return watch.changed;
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public void send(WatchResponse.Builder response, long revision) {
        // A watch that was cancelled by a compaction also wakes the caller, which then reads again.
        if (response.getEventsCount() > 0 || response.getCanceled()) {
            changed.complete(List.copyOf(response.getEventsList()));
        }
    }

    /** Takes all revisions at once, since the watch ends with its first response. */
    @Override
    public void send(WatchResponse.Builder response, long revision, SharedEvents events) {
        changed.complete(List.copyOf(events.messages()));
    }

    @Override
    public void fail(Throwable failure) {
        changed.completeExceptionally(failure);
    }
}
