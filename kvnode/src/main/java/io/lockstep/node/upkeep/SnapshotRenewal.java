package io.lockstep.node.upkeep;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Replaces the Raft snapshot once it is much larger than the state. Its links keep tables on disk that merges have
 * replaced, and under a light load the next snapshot may be months away. A snapshot also cuts the log, which the archive
 * and absent members need. So age alone is no reason for one.
 */
public final class SnapshotRenewal {
    private static final long LOOK_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long SPARE_FILES = 100;
    private static final long SPARE_BYTES = 16 << 20;

    public record Size(long files, long bytes) {}

    public record Sizes(Size snapshot, Size state) {}

    private final Supplier<Sizes> sizes;
    private final Runnable renew;
    private final Executor thread;

    /** Set by the clock thread and cleared by {@link #thread}, whose queue has space for one task of each kind. */
    private final AtomicBoolean queued = new AtomicBoolean();

    /** Clock thread only. */
    private long lookedNanos;

    /** The state's files at the last look. Only {@link #thread} uses it. */
    private long stateFiles;

    /** @param thread measures the sizes, which reads the disk */
    public SnapshotRenewal(Supplier<Sizes> sizes, Runnable renew, Executor thread, long nowNanos) {
        this.sizes = sizes;
        this.renew = renew;
        this.thread = thread;
        this.lookedNanos = nowNanos;
    }

    public void onTick(long nowNanos) {
        if (nowNanos - lookedNanos >= LOOK_NANOS && queued.compareAndSet(false, true)) {
            lookedNanos = nowNanos;
            thread.execute(() -> {
                queued.set(false);
                look(sizes.get());
            });
        }
    }

    private void look(Sizes now) {
        boolean isShrinking = now.state().files() < stateFiles - SPARE_FILES;
        stateFiles = now.state().files();
        boolean isOversized = now.snapshot().files() > 2 * stateFiles + SPARE_FILES
                || now.snapshot().bytes() > 2 * now.state().bytes() + SPARE_BYTES;
        if (isOversized && !isShrinking) {
            renew.run();
        }
    }
}
