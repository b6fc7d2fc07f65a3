package io.lockstep.client.internal.queue;

import io.lockstep.client.QueueWorker;
import java.lang.System.Logger.Level;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Logs each kind of problem as a warning at most once a minute, and otherwise at debug level. A worker's threads share
 * it.
 */
final class RateLimitedWorkerLog {
    private static final System.Logger LOG = System.getLogger(QueueWorker.class.getName());
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String queue;
    private final Map<Kind, Warning> last = new EnumMap<>(Kind.class);

    enum Kind {
        CLUSTER,
        ATTEMPT,
        DEAD_LETTER
    }

    private record Warning(long atNanos, long skipped) {}

    RateLimitedWorkerLog(String queue) {
        this.queue = queue;
    }

    /** Logs a problem. The text must not contain an item's value, which may be a secret. */
    void warn(Kind kind, String text, @Nullable Throwable cause) {
        long skipped = admit(kind, System.nanoTime());
        String more = skipped > 0 ? " (and " + skipped + " more since the last warning)" : "";
        LOG.log(skipped < 0 ? Level.DEBUG : Level.WARNING, "queue " + queue + ": " + text + more, cause);
    }

    /** Returns how many warnings of this kind were skipped before this one, or -1 if this one is skipped too. */
    synchronized long admit(Kind kind, long nowNanos) {
        Warning before = last.get(kind);
        if (before != null && nowNanos - before.atNanos() < QUIET_NANOS) {
            last.put(kind, new Warning(before.atNanos(), before.skipped() + 1));
            return -1;
        }
        last.put(kind, new Warning(nowNanos, 0));
        return before == null ? 0 : before.skipped();
    }
}
