package io.lockstep.node.serve.watch;

import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.node.state.apply.AppliedChanges;
import io.lockstep.node.state.mvcc.KeyChange;
import io.lockstep.node.state.mvcc.ReadView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the two threads of the watch subsystem. One runs {@link WatchCore}, and the other reads history.
 *
 * <p>The apply thread adds each batch of changes to a queue, and never waits. If the queue is full, the batch is
 * dropped, and the watchers later read its changes from disk. The number of queued client requests is also bounded,
 * because each stream can have only a limited number of requests in flight.
 *
 * <p>A client never gets a change that was made after it lost its permission. Changes reach the watch thread only after
 * their view was published, so the newest permissions are at least as new as those changes. The thread therefore looks at
 * the newest permissions before it delivers changes, and checks all watchers if they differ from the last ones.
 */
public final class WatchHub implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WatchHub.class);
    private static final long MAX_TICK_MILLIS = 100;
    private static final long RETRY_MILLIS = 200;

    private final WatchLimits limits;
    private final Supplier<ReadView> views;
    private WatchCore core;

    /** The permissions against which all watchers were last checked. Each change makes a new object. Watch thread only. */
    private @Nullable Object checked;

    /** Whether a timer waits for the next round of {@link PromptProgress}. Watch thread only. */
    private boolean roundScheduled;

    private final ScheduledExecutorService thread = daemon("lockstep-watch");
    private final ScheduledExecutorService reads = daemon("lockstep-watch-reads");
    private final Set<WatchStream> streams = ConcurrentHashMap.newKeySet();

    private final Queue<AppliedChanges> batches = new ConcurrentLinkedQueue<>();
    /** The size of the queued batches. The apply thread adds to it, and the watch thread subtracts. */
    private final AtomicLong queuedBytes = new AtomicLong();
    /** Whether a task that drains the queue is waiting. The apply thread sets it, and the watch thread clears it. */
    private final AtomicBoolean draining = new AtomicBoolean();
    /** Whether changes have bypassed the queue. The apply thread sets it, and the watch thread clears it. */
    private final AtomicBoolean lost = new AtomicBoolean();
    /**
     * Whether there may be watchers. The watch thread sets it before it reads the newest revision for the first
     * watcher; the apply thread reads it.
     */
    private volatile boolean watched;
    /** Written by the watch thread, and read by the threads that serve metrics. */
    private volatile WatchStats stats = WatchStats.NONE;

    /**
     * @param views acquires the newest view; it is not called during construction
     */
    public WatchHub(WatchLimits limits, Supplier<ReadView> views) {
        this.limits = limits;
        this.views = views;
        this.core = newCore();
        long tickMillis = tickMillis(limits.progressInterval());
        thread.scheduleWithFixedDelay(() -> run(this::tick), tickMillis, tickMillis, TimeUnit.MILLISECONDS);
    }

    /** A progress notification waits for the next tick, so a tick is at most a tenth of the interval. */
    static long tickMillis(Duration progressInterval) {
        return Math.clamp(progressInterval.toMillis() / 10, 1, MAX_TICK_MILLIS);
    }

    private void tick(WatchCore to) {
        enforcePermissions(to);
        to.tick(System.nanoTime());
    }

    private void enforcePermissions(WatchCore to) {
        if (to.watchers() == 0) {
            return;
        }
        try (ReadView view = views.get()) {
            if (view.permissions() == checked) {
                return;
            }
            checked = view.permissions();
            for (WatchStream stream : streams) {
                for (Watcher watcher : List.copyOf(stream.watchers.values())) {
                    stream.denial(watcher.range, view).ifPresent(reason -> to.deny(watcher, reason));
                }
            }
        }
    }

    /** Checks a new watch against the newest permissions. */
    Optional<String> denial(WatchStream stream, WatchRange range) {
        try (ReadView view = views.get()) {
            return stream.denial(range, view);
        }
    }

    private WatchCore newCore() {
        return new WatchCore(
                limits, this::revision, bound -> ThreadLocalRandom.current().nextLong(bound));
    }

    private static ScheduledExecutorService daemon(String name) {
        return Executors.newSingleThreadScheduledExecutor(task -> DaemonThreads.newThread(task, name));
    }

    private long revision() {
        try (ReadView view = views.get()) {
            return view.revision();
        }
    }

    /** Queues a batch for the watchers. The apply thread calls this after the batch has become visible. */
    public void onChanges(AppliedChanges changes) {
        if (!watched || changes.to() == changes.after()) {
            return;
        }
        long bytes = sizeBytes(changes);
        if (changes.areOnDisk() || queuedBytes.get() + bytes > limits.maxQueuedBytes()) {
            lost.set(true);
        } else {
            changes.changes().forEach(KeyChange::readPrevious);
            queuedBytes.addAndGet(bytes);
            batches.add(changes);
        }
        startDraining();
    }

    /** Makes all watchers resume from history. The apply thread calls this after it has installed a snapshot. */
    public void onStateReplaced() {
        lost.set(true);
        startDraining();
    }

    private void startDraining() {
        if (draining.compareAndSet(false, true)) {
            submit(this::drain);
        }
    }

    private static long sizeBytes(AppliedChanges changes) {
        long bytes = 0;
        for (KeyChange change : changes.changes()) {
            bytes += change.sizeBytes();
        }
        return bytes;
    }

    private void drain(WatchCore to) {
        draining.set(false);
        if (lost.getAndSet(false)) {
            // Drop the queued batches too. The watchers read them from disk, together with the batches that did not fit
            // into the queue.
            for (AppliedChanges waiting = batches.poll(); waiting != null; waiting = batches.poll()) {
                queuedBytes.addAndGet(-sizeBytes(waiting));
            }
            to.lost();
            return;
        }
        // Later batches get a task of their own, so that constant writes can't starve the clients' requests.
        int count = batches.size();
        enforcePermissions(to); // after counting, because a later batch may follow a later change of permissions
        for (int left = count; left > 0; left--) {
            AppliedChanges next = batches.remove();
            queuedBytes.addAndGet(-sizeBytes(next));
            to.changes(next);
        }
    }

    /** Opens a stream of watches. Any thread may call this. */
    public WatchStream open(WatchResponseSink sink) {
        WatchStream stream = new WatchStream(this, sink);
        streams.add(stream);
        return stream;
    }

    /**
     * Runs a task on the watch thread, in call order. The future completes when it has run, or if the hub is closed.
     */
    CompletableFuture<?> submit(Consumer<WatchCore> task) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        try {
            thread.execute(() -> {
                try {
                    run(task);
                } finally {
                    done.complete(null);
                }
            });
        } catch (RejectedExecutionException closed) {
            done.complete(null);
        }
        return done;
    }

    private void run(Consumer<WatchCore> task) {
        try {
            watched = true;
            task.accept(core);
            notifyPromptly();
            startReading();
            watched = core.watchers() > 0;
            stats = core.stats(streams.size());
        } catch (RuntimeException | Error e) {
            stop(e);
        }
    }

    /** Fails all streams after a bug, because their watchers may have missed events. The clients then watch again. */
    private void stop(Throwable bug) {
        LOG.error("the watch thread failed, so all watches are cancelled", bug);
        core = newCore();
        List<WatchStream> all = List.copyOf(streams);
        streams.clear();
        all.forEach(stream -> stream.fail(bug));
    }

    private void notifyPromptly() {
        long waitNanos = core.notifyPromptly(System.nanoTime());
        if (waitNanos > 0 && !roundScheduled && !thread.isShutdown()) {
            roundScheduled = true;
            thread.schedule(() -> run(_ -> roundScheduled = false), waitNanos, TimeUnit.NANOSECONDS);
        }
    }

    private void startReading() {
        CatchUpRead next = core.nextCatchUp();
        if (next != null) {
            reads.execute(() -> read(next));
        }
    }

    private void read(CatchUpRead asked) {
        long compactRevision = 0;
        try (ReadView view = views.get()) {
            compactRevision = view.compactRevision();
            CatchUpRead.Found found = asked.read(view, limits.history());
            submit(to -> {
                enforcePermissions(to);
                to.caughtUp(found);
            });
        } catch (RuntimeException | Error e) {
            // The core starts no other read until it has a result for this one.
            LOG.warn("history can't be read for watchers that are behind; will try again", e);
            CatchUpRead.Found nothing = asked.nothing(compactRevision);
            reads.schedule(() -> submit(to -> to.caughtUp(nothing)), RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Sends a progress notification to the watchers that asked for those, before their streams end. A quiet watcher then
     * resumes at the current revision, instead of one that may be compacted. Blocks until they are sent, for 1 s at most.
     */
    public void sendLastProgress() {
        submit(WatchCore::notifyProgress)
                .completeOnTimeout(null, 1, TimeUnit.SECONDS)
                .join();
    }

    void forget(WatchStream stream) {
        streams.remove(stream);
    }

    public WatchStats stats() {
        return stats;
    }

    /**
     * Stops both threads. Must be called before the state closes. The streams are ended by the code that opened them.
     */
    @Override
    public void close() {
        thread.shutdownNow();
        reads.shutdownNow();
        try {
            thread.awaitTermination(1, TimeUnit.SECONDS);
            reads.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
