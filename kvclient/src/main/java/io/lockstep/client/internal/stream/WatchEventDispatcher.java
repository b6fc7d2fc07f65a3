package io.lockstep.client.internal.stream;

import io.grpc.Status;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.client.ClientException;
import io.lockstep.client.WatchEvent;
import io.lockstep.client.WatchListener;
import io.lockstep.client.internal.call.RpcCaller;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the changes of a watch to the user's callbacks, one at a time. If a callback throws, the exception goes to the
 * thread's uncaught exception handler, and delivery continues with the next event.
 */
public final class WatchEventDispatcher implements WatchListener {
    /** etcd's error text for a compacted revision. */
    private static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";

    private final RpcCaller caller;
    private final Consumer<WatchEvent> listener;
    private final LongConsumer progress;
    private final Consumer<ClientException> ended;

    /** Written by the thread that starts the watch, before the watch can be closed; read by the delivering thread. */
    private volatile @Nullable ResumableWatch watch;

    public WatchEventDispatcher(
            RpcCaller caller, LongConsumer progress, Consumer<WatchEvent> listener, Consumer<ClientException> ended) {

        this.caller = caller;
        this.progress = progress;
        this.listener = listener;
        this.ended = ended;
    }

    /** @param open starts the watch with this listener */
    public ResumableWatch start(Function<WatchListener, ResumableWatch> open) {
        ResumableWatch started = open.apply(this);
        watch = started;
        return started;
    }

    /**
     * Passes a failure that has no other receiver to the thread's uncaught exception handler, which by default prints
     * it.
     */
    public static void report(Throwable failure) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
    }

    @Override
    public void onAnswer(WatchResponse response) {
        long upTo = response.getHeader().getRevision();
        for (Event event : response.getEventsList()) {
            WatchEvent change = WatchEvent.of(event);
            deliver(() -> listener.accept(change));
            upTo = change.revision();
        }
        long revision = upTo;
        deliver(() -> progress.accept(revision));
    }

    private void deliver(Runnable call) {
        ResumableWatch own = watch;
        if (own != null && own.isOver()) {
            return; // the watch was closed in the middle of this response's events
        }
        try {
            call.run();
        } catch (RuntimeException mistake) {
            report(mistake);
        }
    }

    @Override
    public void onCompacted(WatchResponse response) {
        ended.accept(caller.refusal(Status.Code.OUT_OF_RANGE, whyHistoryIsGone(response)));
    }

    static String whyHistoryIsGone(WatchResponse last) {
        return last.getCancelReason().isEmpty() ? COMPACTED : last.getCancelReason();
    }

    @Override
    public void onRefused(String reason) {
        ended.accept(caller.refusal(Status.Code.FAILED_PRECONDITION, reason));
    }
}
