package io.lockstep.client.internal.conflict;

import com.google.protobuf.ByteString;
import io.lockstep.client.Conflict;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Registration;
import io.lockstep.client.internal.call.EndpointBalancer;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.IdempotentTxnRetrier;
import io.lockstep.client.internal.call.PendingOperation;
import io.lockstep.client.internal.stream.WatchEventDispatcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows the conflicts of a range on one listener thread, until it is closed or the client is. The cursor is valid at
 * every member, so a lost member costs only a repeated call. The feed asks for the next page only after the user's code
 * has dealt with the last one.
 */
public final class ConflictFeed implements Registration {
    /** How long a member may hold a call when there is nothing new. */
    static final Duration MAX_WAIT = Duration.ofSeconds(2);

    private static final long REFUSED_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ConflictCalls calls;
    private final KeyRange range;
    private final PendingOperation<Void> open;

    /** The latest call or pause. The feed's thread writes it, and the thread that closes the feed cancels it. */
    private volatile @Nullable CompletableFuture<?> awaited;

    private ByteString cursor = ByteString.EMPTY;
    private boolean refused;

    ConflictFeed(ConflictCalls calls, KeyRange range) {
        this.calls = calls;
        this.range = range;
        this.open = PendingOperation.start(calls.caller());
        open.result().whenComplete((done, failure) -> cancelAwaited());
    }

    /** Passes each open conflict to the listener, and then each conflict that appears or changes. */
    public static Registration watch(ConflictCalls calls, KeyRange range, Consumer<Conflict> listener) {
        ConflictFeed feed = new ConflictFeed(calls, range);
        return feed.repeat(() -> feed.next(MAX_WAIT).forEach(conflict -> feed.deliver(listener, conflict)));
    }

    private void deliver(Consumer<Conflict> listener, Conflict conflict) {
        try {
            if (isOpen()) {
                listener.accept(conflict);
            }
        } catch (Throwable ofTheUser) { // Kotlin's functions throw checked exceptions too.
            WatchEventDispatcher.report(ofTheUser);
        }
    }

    /** Starts the feed's thread, which runs the step again and again. */
    Registration repeat(Runnable step) {
        calls.caller().listenerExecutor().execute(() -> {
            while (isOpen()) {
                step.run();
            }
        });
        return this;
    }

    /** Waits for the next conflicts. After a failure it pauses and returns none. */
    List<Conflict> next(Duration wait) {
        try {
            ConflictCalls.ConflictUpdates updates = await(calls.next(range, cursor, wait));
            cursor = updates.cursor();
            refused = false;
            return updates.conflicts();
        } catch (CompletionException | CancellationException failure) {
            pauseAfter(Futures.cause(failure));
            return List.of();
        }
    }

    /** Reports only the first of several refusals in a row. An operator may fix the cause, so the feed continues. */
    private void pauseAfter(Throwable failure) {
        boolean refusal = needsReport(failure);
        if (refusal && !refused) {
            refused = true;
            WatchEventDispatcher.report(failure);
        }
        CompletableFuture<Void> pause = new CompletableFuture<>();
        Runnable end = () -> pause.complete(null);
        calls.caller().balancer().schedule(refusal ? REFUSED_PAUSE_NANOS : EndpointBalancer.PAUSE_NANOS, end);
        try {
            await(pause);
        } catch (CancellationException closed) {
            // The feed's thread ends after this step.
        }
    }

    /** Whether to report a call's failure to the user, because neither an outage nor the feed's end explains it. */
    boolean needsReport(Throwable failure) {
        return isOpen()
                && !calls.caller().balancer().isClosed()
                && !new IdempotentTxnRetrier(calls.caller()).isTransient(failure);
    }

    private <A> A await(CompletableFuture<A> step) {
        awaited = step;
        if (!isOpen()) {
            cancelAwaited();
        }
        return step.join();
    }

    private void cancelAwaited() {
        CompletableFuture<?> step = awaited;
        if (step != null) {
            step.cancel(false);
        }
    }

    /** Makes all open conflicts count as new. */
    void rewind() {
        cursor = ByteString.EMPTY;
    }

    boolean isOpen() {
        return !open.isDone();
    }

    @Override
    public void close() {
        open.result().complete(null);
    }
}
