package io.lockstep.client.internal.conflict;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/**
 * Decides when a resolver merges a key. It has no clock and no threads: the resolver passes in the time.
 *
 * <p><b>Problem.</b> A resolution is a write, so two resolutions can be in conflict themselves. Three sites may each
 * merge a different pair of versions, and a function may give different results for the same versions. Sites that
 * always answered at once could continue like that for ever.
 *
 * <p><b>Rule.</b> A key's first conflict is merged at once. Each further merge within {@link #MEMORY_NANOS} of the
 * previous one waits for a random time, whose mean doubles. Sooner or later one site is first by more than the lag of
 * the links, and its resolution closes the conflict everywhere. A key whose merge has failed waits in the same way.
 */
final class MergeBackoffSchedule {
    /** The most keys that wait, and the most keys whose last merge is remembered. */
    static final int MAX_KEYS = 10_000;

    static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The delay before the resolver rereads all conflicts, after some keys did not fit into the schedule. */
    static final long REWIND_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final DoubleSupplier jitter;

    /** The last merge of each key, oldest first. */
    private final Map<ByteString, Merge> recent = new LinkedHashMap<>();

    private final Map<ByteString, Long> dueNanos = new HashMap<>();
    private boolean overflowed;
    private long rewindNanos;

    /** @param pauseNanos the mean pause before the next merge */
    private record Merge(long atNanos, long pauseNanos, boolean reported) {}

    /** @param jitter gives the random factor for each pause, between 0.5 and 1.5 */
    MergeBackoffSchedule(DoubleSupplier jitter) {
        this.jitter = jitter;
    }

    /** Returns whether a conflict that has just appeared may be merged at once. If not, its key becomes due later. */
    boolean admit(ByteString key, long nowNanos) {
        if (dueNanos.containsKey(key)) {
            return false;
        }
        Merge last = recent.get(key);
        if (last == null || nowNanos - last.atNanos() > MEMORY_NANOS) {
            recent.remove(key);
            return true;
        }
        postpone(key, last, nowNanos);
        return false;
    }

    /** Records that the key has no conflict any more. */
    void closed(ByteString key, long nowNanos) {
        remember(key, false, nowNanos);
    }

    /**
     * Records that the key may still have a conflict, and makes it due later.
     *
     * @param mistake whether the cause is an error that should be reported to the user
     * @return whether to report the error; true only for the first of several in a row
     */
    boolean failed(ByteString key, boolean mistake, long nowNanos) {
        Merge last = recent.get(key);
        boolean reported = last != null && last.reported();
        postpone(key, remember(key, reported || mistake, nowNanos), nowNanos);
        return mistake && !reported;
    }

    private Merge remember(ByteString key, boolean reported, long nowNanos) {
        Merge last = recent.remove(key);
        long pauseNanos = last == null ? FIRST_PAUSE_NANOS : Math.min(2 * last.pauseNanos(), MAX_PAUSE_NANOS);
        Merge merge = new Merge(nowNanos, pauseNanos, reported);
        recent.put(key, merge);
        if (recent.size() > MAX_KEYS) {
            recent.remove(recent.keySet().iterator().next());
        }
        return merge;
    }

    private void postpone(ByteString key, Merge last, long nowNanos) {
        if (dueNanos.size() < MAX_KEYS) {
            dueNanos.put(key, nowNanos + (long) (last.pauseNanos() * jitter.getAsDouble()));
        } else if (!overflowed) {
            overflowed = true;
            rewindNanos = nowNanos + REWIND_NANOS;
        }
    }

    /** Removes and returns the keys whose pause is over, those that have waited longest first. */
    List<ByteString> takeDue(int maxKeys, long nowNanos) {
        List<ByteString> due = dueNanos.entrySet().stream()
                .filter(key -> key.getValue() - nowNanos <= 0)
                .sorted((one, other) -> Long.signum(one.getValue() - other.getValue()))
                .limit(maxKeys)
                .map(Map.Entry::getKey)
                .toList();
        due.forEach(dueNanos::remove);
        return due;
    }

    /** Returns true once if the resolver must go through all open conflicts, to find the keys that did not fit. */
    boolean takeRewind(long nowNanos) {
        boolean due = overflowed && nowNanos - rewindNanos >= 0;
        overflowed &= !due;
        return due;
    }

    /** Returns the time until the next key is due, or {@code maxNanos} if that is shorter. */
    long idleNanos(long maxNanos, long nowNanos) {
        return dueNanos.values().stream()
                .mapToLong(due -> Math.max(0, due - nowNanos))
                .reduce(maxNanos, Math::min);
    }
}
