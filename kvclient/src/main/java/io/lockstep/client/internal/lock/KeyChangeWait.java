package io.lockstep.client.internal.lock;

import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.stream.OneShotWatch;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Lets one participant wait until a watched key changes. Any thread may end the wait while another thread starts it, so
 * the fields are volatile.
 */
final class KeyChangeWait {
    private final RpcCaller caller;
    private volatile CompletableFuture<Void> present = CompletableFuture.completedFuture(null);
    private volatile boolean ended;

    KeyChangeWait(RpcCaller caller) {
        this.caller = caller;
    }

    /**
     * Calls {@code awake} exactly once: after a relevant event, when an event may have been missed, or after
     * {@link #end}.
     */
    void until(WatchCreateRequest request, Predicate<Event> matters, Runnable awake, Consumer<String> refused) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        present = over;
        if (ended) {
            over.complete(null);
        } else {
            OneShotWatch.await(
                    caller,
                    request,
                    events -> events.stream().anyMatch(matters),
                    over,
                    () -> over.complete(null),
                    refused);
        }
        over.thenRun(awake);
    }

    /** Ends the current wait, and makes all later waits return at once. */
    void end() {
        ended = true;
        present.complete(null);
    }

    boolean hasEnded() {
        return ended;
    }
}
