package io.lockstep.node.serve.upkeep;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the low-space warning of {@link SpaceUse} up to date, so that the Status RPC can report it. The warning is also
 * logged each time that usage passes another multiple of 10 %, and is repeated once a day.
 *
 * <p>The warning includes the size of the history. Measuring that size reads the disk, so the measurement runs on its
 * own thread, and only when the previous measurement is outdated.
 */
public final class SpaceWarning {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceWarning.class);
    private static final long REPEAT_NANOS = TimeUnit.DAYS.toNanos(1);

    /**
     * If there have been writes, a measurement is outdated after this time, because a deletion turns live data into
     * history without changing any of the sizes.
     */
    private static final long MEASURE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final LongSupplier historyBytes;
    private final Executor thread;

    /** Written under the lock, and read by the threads that answer Status. */
    private volatile String text = "";

    /** Guarded by this, like the following fields: the caller of {@link #update} and {@link #thread} share them. */
    private CompletableFuture<?> measuring = CompletableFuture.completedFuture(null);

    private @Nullable SpaceUse measured;
    private long measuredNanos;
    private long loggedTenths;
    private long loggedNanos;

    public SpaceWarning(LongSupplier historyBytes, Executor thread) {
        this.historyBytes = historyBytes;
        this.thread = thread;
    }

    public String text() {
        return text;
    }

    /** Does not block. */
    public synchronized void update(SpaceUse use, SpaceUse.Compaction compaction, long nowNanos) {
        loggedTenths = Math.min(loggedTenths, use.percent() / 10 + 1); // freed space is warned of again as it fills
        if (use.percent() < SpaceUse.EARLY_PERCENT) {
            text = "";
            measured = null;
        } else if (measuring.isDone() && isOutdated(use, nowNanos)) {
            measured = use;
            measuredNanos = nowNanos;
            measuring = CompletableFuture.runAsync(
                    () -> publish(use.warning(historyBytes.getAsLong(), compaction), use.percent() / 10, nowNanos),
                    thread);
        }
    }

    private boolean isOutdated(SpaceUse use, long nowNanos) {
        return measured == null
                || measured.percent() != use.percent()
                || measured.sizes().removedBytes() != use.sizes().removedBytes()
                || nowNanos - measuredNanos >= (measured.revision() == use.revision() ? REPEAT_NANOS : MEASURE_NANOS);
    }

    private synchronized void publish(String warning, long tenths, long nowNanos) {
        text = warning;
        if (!warning.isEmpty() && (tenths > loggedTenths || nowNanos - loggedNanos >= REPEAT_NANOS)) {
            loggedTenths = tenths;
            loggedNanos = nowNanos;
            LOG.warn("this member {}", warning);
        }
    }
}
