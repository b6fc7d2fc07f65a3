package io.lockstep.node.serve.watch;

import io.lockstep.api.WatchResponse;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Sends progress notifications: on request, {@linkplain PromptProgress promptly} after a request, periodically to idle
 * watchers, and before a planned stop. A notification promises that its watchers have all events up to its revision. It
 * never overtakes an event, because one thread sends both, and only synced watchers are notified. Only the watch thread
 * calls this class.
 */
final class ProgressNotifier {
    private static final int CHECKS_PER_INTERVAL = 50;

    private final long intervalNanos;
    private final WatchCore.Jitter jitter;
    private final LongSupplier syncedTo;
    private final PromptProgress prompt = new PromptProgress();

    /** The watchers that asked for periodic notifications. */
    private final Set<Watcher> periodic = new LinkedHashSet<>();

    private long checkedNanos;

    /**
     * @param syncedTo supplies the revision up to which synced watchers have received all events
     */
    ProgressNotifier(Duration interval, WatchCore.Jitter jitter, LongSupplier syncedTo) {
        this.intervalNanos = interval.toNanos();
        this.jitter = jitter;
        this.syncedTo = syncedTo;
    }

    void add(Watcher watcher) {
        if (watcher.progress) {
            periodic.add(watcher);
        }
    }

    void remove(Watcher watcher) {
        periodic.remove(watcher);
    }

    void remove(WatchStream stream) {
        prompt.remove(stream);
    }

    /** Answers a request as etcd does: once for the whole stream, and only if each of its watchers may be notified. */
    void request(WatchStream stream, long nowNanos) {
        notifyStream(stream);
        if (wantsNotifications(stream)) {
            prompt.requested(stream, nowNanos);
        }
    }

    void revisionAdvanced() {
        prompt.revisionAdvanced();
    }

    /** See {@link PromptProgress#run}. */
    long notifyPromptly(long nowNanos) {
        return prompt.run(nowNanos, stream -> {
            if (stream.notifiedRevision < syncedTo.getAsLong() && stream.isReady() && wantsNotifications(stream)) {
                notifyStream(stream);
            }
        });
    }

    private static boolean wantsNotifications(WatchStream stream) {
        return !stream.watchers.isEmpty() && stream.watchers.values().stream().allMatch(watcher -> watcher.progress);
    }

    private void notifyStream(WatchStream stream) {
        if (!stream.watchers.isEmpty() && stream.watchers.values().stream().allMatch(this::mayNotify)) {
            stream.notifiedRevision = syncedTo.getAsLong();
            stream.send(WatchResponse.newBuilder().setWatchId(WatchStream.NO_WATCHER), stream.notifiedRevision);
        }
    }

    /**
     * Returns whether a watcher is synced and does not start in the future. A read of history may also have taken it
     * ahead of live delivery; a notification would then report an older revision than it has seen.
     */
    private boolean mayNotify(Watcher watcher) {
        long revision = syncedTo.getAsLong();
        return watcher.state == Watcher.State.SYNCED
                && watcher.startRevision <= revision
                && watcher.next <= revision + 1;
    }

    /** Notifies the watchers that have been idle for the interval. */
    void notifyIdle(long nowNanos) {
        if (checkedNanos != 0 && nowNanos - checkedNanos < intervalNanos / CHECKS_PER_INTERVAL) {
            return;
        }
        checkedNanos = nowNanos;
        for (Watcher watcher : periodic) {
            if (watcher.progressDueNanos == 0) {
                watcher.progressDueNanos = nextDue(nowNanos);
            } else if (nowNanos - watcher.progressDueNanos >= 0 && mayNotify(watcher) && watcher.stream.isReady()) {
                notifyWatcher(watcher);
                watcher.progressDueNanos = nextDue(nowNanos);
            }
        }
    }

    /** Notifies all synced watchers that asked for periodic notifications, even those whose client reads slowly. */
    void notifySynced() {
        periodic.stream().filter(this::mayNotify).forEach(this::notifyWatcher);
    }

    private void notifyWatcher(Watcher watcher) {
        watcher.stream.send(WatchResponse.newBuilder().setWatchId(watcher.id), syncedTo.getAsLong());
    }

    private long nextDue(long nowNanos) {
        return nowNanos + intervalNanos + jitter.below(intervalNanos / 10 + 1);
    }
}
