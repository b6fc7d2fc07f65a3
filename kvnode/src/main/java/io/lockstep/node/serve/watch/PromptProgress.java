package io.lockstep.node.serve.watch;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Decides when a stream gets a progress notification that it has not requested yet.
 *
 * <p><b>Problem.</b> Kubernetes' API server answers a consistent read from its cache, once its watch has reached the
 * store's revision. The watch of a quiet resource gets there only by a progress notification, which the API server
 * requests at most every 100 ms. If reads are frequent, each therefore waits for 50 ms on average.
 *
 * <p><b>Rule.</b> Until the API server can request again, its stream is notified as soon as the revision advances. This
 * applies only if all its watchers have set {@code progress_notify}, so they expect notifications at any time.
 *
 * <p><b>Bounds.</b> The streams take turns, in rounds. The pause after a round grows with the round's work, so a member
 * sends at most 1,000 such notifications a second, and a stream gets at most 100. Only the watch thread calls this class.
 */
final class PromptProgress {
    /** How long a stream is notified after its last request. A longer time would only cost CPU time where reads are rare. */
    static final long REQUEST_LIFETIME_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A round ends once it has earned this pause, so that it does not delay events. */
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long PAUSE_PER_STREAM_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PAUSE_PER_WATCHER_NANOS = TimeUnit.MICROSECONDS.toNanos(5);

    /** The streams with a recent request, in the order of their next turns. */
    private final SequencedSet<WatchStream> streams = new LinkedHashSet<>();

    /** The streams that have not had a turn since the revision advanced are among this many at the front. */
    private int owedTurns;

    private long roundNanos;
    private long pauseNanos;

    void requested(WatchStream stream, long nowNanos) {
        stream.progressRequestedNanos = nowNanos;
        streams.add(stream);
    }

    void remove(WatchStream stream) {
        streams.remove(stream);
    }

    void revisionAdvanced() {
        owedTurns = streams.size();
    }

    /**
     * Runs a round if one is due.
     *
     * @return the nanoseconds until the next round, or 0 if no stream waits for one
     */
    long run(long nowNanos, Consumer<WatchStream> notify) {
        owedTurns = Math.min(owedTurns, streams.size());
        if (owedTurns > 0 && (pauseNanos == 0 || nowNanos - roundNanos >= pauseNanos)) {
            roundNanos = nowNanos;
            pauseNanos = Math.max(MIN_PAUSE_NANOS, round(nowNanos, notify));
        }
        return owedTurns == 0 ? 0 : roundNanos + pauseNanos - nowNanos;
    }

    /** Returns the pause that the round has earned. */
    private long round(long nowNanos, Consumer<WatchStream> notify) {
        long earnedNanos = 0;
        for (; owedTurns > 0 && earnedNanos < ROUND_NANOS; owedTurns--) {
            WatchStream stream = streams.removeFirst();
            if (nowNanos - stream.progressRequestedNanos < REQUEST_LIFETIME_NANOS) {
                streams.addLast(stream);
                earnedNanos += PAUSE_PER_STREAM_NANOS + PAUSE_PER_WATCHER_NANOS * stream.watchers.size();
                notify.accept(stream);
            }
        }
        return earnedNanos;
    }
}
