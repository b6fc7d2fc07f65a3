package io.lockstep.client.internal.lock;

import io.lockstep.client.internal.call.DurationClamp;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.stream.WatchEventDispatcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Campaigns in an election, and again after each loss, until it is stopped. The lock is shared by the user's threads
 * and the event loop. No call is started and no listener runs under the lock.
 */
public final class ElectionCandidate {
    private static final long REFUSED_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ManagedLockAcquisition acquisition;
    private final RpcCaller caller;
    private final LongConsumer revisionObserver;
    private final List<LeadershipChangeNotifier> listeners = new ArrayList<>();

    /** Identifies the current candidacy, and completes when it is stopped; null while the candidate is stopped. */
    private @Nullable CompletableFuture<Void> run;

    private CompletableFuture<?> campaign = CompletableFuture.completedFuture(null);
    private @Nullable LockQueueEntry entry;
    private @Nullable String reported;
    private long stops;

    /**
     * @param revisionObserver receives the revision of each election that is won
     */
    public ElectionCandidate(ManagedLockAcquisition acquisition, LongConsumer revisionObserver) {
        this.acquisition = acquisition;
        this.caller = acquisition.caller();
        this.revisionObserver = revisionObserver;
    }

    public void start() {
        CompletableFuture<Void> started = new CompletableFuture<>();
        synchronized (this) {
            if (run != null) {
                return;
            }
            run = started;
            reported = null;
        }
        Runnable closing = this::stop;
        caller.balancer().register(closing);
        started.thenRun(() -> caller.balancer().unregister(closing));
        campaign(started);
    }

    /** Stops campaigning. If the candidate is the leader, the future completes when it has resigned. */
    public CompletableFuture<Void> stop() {
        CompletableFuture<Void> stopped;
        CompletableFuture<?> unwanted;
        LockQueueEntry held;
        List<LeadershipChangeNotifier> notified;
        synchronized (this) {
            stopped = run;
            unwanted = campaign;
            held = entry;
            run = null;
            notified = change(null);
            stops++;
            notifyAll();
        }
        if (stopped != null) {
            stopped.complete(null);
        }
        unwanted.cancel(false);
        notified.forEach(LeadershipChangeNotifier::flip);
        return held == null ? CompletableFuture.completedFuture(null) : held.leave();
    }

    private void campaign(CompletableFuture<Void> candidacy) {
        if (candidacy.isDone()) {
            return;
        }
        CompletableFuture<LockQueueEntry> next = acquisition.start(DurationClamp.FOREVER);
        if (!adopt(candidacy, next)) {
            next.cancel(false);
        }
        next.whenComplete((winner, failure) -> {
            if (winner != null) {
                onElected(candidacy, winner);
            } else if (!next.isCancelled()) {
                refused(candidacy, failure);
            }
        });
    }

    private synchronized boolean adopt(CompletableFuture<Void> candidacy, CompletableFuture<LockQueueEntry> next) {
        if (run == candidacy) {
            campaign = next;
        }
        return run == candidacy;
    }

    private void onElected(CompletableFuture<Void> candidacy, LockQueueEntry winner) {
        revisionObserver.accept(winner.seen().revision());
        if (!announce(candidacy, winner)) {
            winner.leave();
            return;
        }
        winner.lost().thenRun(() -> {
            if (announce(candidacy, null)) {
                caller.balancer().restart(() -> campaign(candidacy));
            }
        });
    }

    /**
     * Records that the leadership was won or lost, and notifies the listeners. Returns false if this candidacy was
     * stopped.
     */
    private boolean announce(CompletableFuture<Void> candidacy, @Nullable LockQueueEntry now) {
        List<LeadershipChangeNotifier> notified;
        synchronized (this) {
            if (run != candidacy) {
                return false;
            }
            reported = null;
            notified = change(now);
            notifyAll();
        }
        notified.forEach(LeadershipChangeNotifier::flip);
        return true;
    }

    /**
     * Sets this candidate's entry in the election's queue. Returns the listeners to notify: all of them if the
     * leadership changed, otherwise none.
     */
    private synchronized List<LeadershipChangeNotifier> change(@Nullable LockQueueEntry now) {
        boolean changes = (entry == null) != (now == null);
        entry = now;
        return changes ? List.copyOf(listeners) : List.of();
    }

    private void refused(CompletableFuture<Void> candidacy, Throwable failure) {
        if (isNewFailure(candidacy, failure)) {
            String text = "the latch \"" + acquisition.name().toStringUtf8() + "\" can't campaign, and keeps trying: ";
            RuntimeException report = new IllegalStateException(text + failure.getMessage(), failure);
            caller.listenerExecutor().execute(() -> WatchEventDispatcher.report(report));
        }
        caller.balancer().schedule(REFUSED_PAUSE_NANOS, () -> campaign(candidacy));
    }

    private synchronized boolean isNewFailure(CompletableFuture<Void> candidacy, Throwable failure) {
        if (run != candidacy || acquisition.leases().isClosed() || Objects.equals(reported, failure.getMessage())) {
            return false;
        }
        reported = failure.getMessage();
        return true;
    }

    public synchronized boolean isRunning() {
        return run != null;
    }

    /** Returns the queue entry that holds the leadership, or null if this candidate is not the leader. */
    public synchronized @Nullable LockQueueEntry leading() {
        return entry != null && entry.isHeld() ? entry : null;
    }

    public synchronized boolean await(Duration timeout) throws InterruptedException {
        long endNanos = System.nanoTime() + DurationClamp.nanos(timeout);
        long stopsBefore = stops;
        while (leading() == null) {
            long leftNanos = endNanos - System.nanoTime();
            if (leftNanos <= 0 || stops != stopsBefore) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
        return true;
    }

    public void onChange(Consumer<Boolean> listener) {
        LeadershipChangeNotifier added = new LeadershipChangeNotifier(caller.listenerExecutor(), listener);
        synchronized (this) {
            listeners.add(added);
            if (entry == null) {
                return;
            }
        }
        added.flip();
    }
}
