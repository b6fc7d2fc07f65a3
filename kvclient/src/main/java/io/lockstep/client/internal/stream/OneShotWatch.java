package io.lockstep.client.internal.stream;

import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.client.WatchListener;
import io.lockstep.client.internal.call.RpcCaller;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Waits for one relevant change of the watched keys, and calls back once. */
public final class OneShotWatch implements WatchListener {
    private final Predicate<List<Event>> matters;
    private final Consumer<String> refused;
    private final CompletableFuture<Void> changed = new CompletableFuture<>();

    private OneShotWatch(Predicate<List<Event>> matters, Consumer<String> refused) {
        this.matters = matters;
        this.refused = refused;
    }

    /**
     * Watches until an event is relevant, or until the wait is over.
     *
     * @param matters gets the events of each response, until it returns true
     * @param over ends the watch when it completes
     * @param recheck is called after a relevant change, or when a change may have been missed, unless the wait is over
     * @param refused gets the server's reason if the server refuses the watch
     */
    public static void await(
            RpcCaller caller,
            WatchCreateRequest request,
            Predicate<List<Event>> matters,
            CompletableFuture<?> over,
            Runnable recheck,
            Consumer<String> refused) {
        OneShotWatch oneShot = new OneShotWatch(matters, refused);
        ResumableWatch watch;
        try {
            watch = ResumableWatch.start(caller, request, oneShot);
        } catch (RuntimeException mistake) {
            caller.balancer().restart(recheck); // a user's interceptor has thrown
            return;
        }
        over.whenComplete((done, failure) -> oneShot.changed.complete(null));
        oneShot.changed.thenRun(() -> {
            watch.close();
            if (!over.isDone()) {
                recheck.run();
            }
        });
    }

    @Override
    public void onAnswer(WatchResponse response) {
        if (!changed.isDone() && matters.test(response.getEventsList())) {
            changed.complete(null);
        }
    }

    @Override
    public void onCompacted(WatchResponse response) {
        changed.complete(null); // a change may have been missed, so the caller must read again
    }

    @Override
    public void onRefused(String reason) {
        refused.accept(reason);
    }
}
