package io.lockstep.client.internal.lock;

import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.stream.NextChange;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The pauses between the looks of one waiter. Any thread may end them while another starts one, hence the volatile fields. */
final class Sleep {
    private final Caller caller;
    private volatile CompletableFuture<Void> present = CompletableFuture.completedFuture(null);
    private volatile boolean ended;

    Sleep(Caller caller) {
        this.caller = caller;
    }

    /** Calls {@code awake} once: after an event that matters or may have been missed, or after {@link #end}. */
    void until(WatchCreateRequest request, Predicate<Event> matters, Runnable awake, Consumer<String> refused) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        present = over;
        if (ended) {
            over.complete(null);
        } else {
            NextChange.await(caller, request, matters, over, () -> over.complete(null), refused);
        }
        over.thenRun(awake);
    }

    /** Ends the present pause and all later ones. */
    void end() {
        ended = true;
        present.complete(null);
    }

    boolean hasEnded() {
        return ended;
    }
}
