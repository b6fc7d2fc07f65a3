package io.lockstep.node.state.apply;

import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * Decides when RocksDB's memtables are flushed to disk. The Raft log already makes the writes durable, so a flush
 * serves only to free memory and to shorten the replay after a crash. A flush also has a cost, because it adds an SST
 * file to every column family that has changed. A small number of writes may therefore stay unflushed for an hour.
 * Writes are flushed within seconds only if replaying them would be noticeably slow, or if they change the cluster's
 * metadata (see {@code Batch}).
 *
 * <p>All members apply the same writes. With fixed limits, they would all flush at the same moment, and every write
 * would then have to wait for a member that is flushing. To avoid this, each flush starts early, at a random fraction
 * of the limits. The fraction differs between members.
 *
 * <p>The methods are synchronized, because the apply thread counts the writes and the housekeeping thread flushes them.
 */
final class MemtableFlushPolicy {
    private static final double MIN_SHARE = 0.7;

    /**
     * A replay is considered slow if the unflushed writes reach this fraction of the limits, or if they originally took
     * {@code SLOW_REPLAY_NANOS} to apply.
     */
    private static final double SLOW_REPLAY_SHARE = 0.125;

    private static final long SLOW_REPLAY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_AGE_NANOS = TimeUnit.HOURS.toNanos(1);

    /**
     * A batch of changes that the apply thread has written.
     *
     * @param nanos how long the batch took to execute
     * @param changesCluster whether the batch changed the members, the feature level, the authentication state or the
     *     leading site. Such changes must reach the disk soon, because a starting node reads them before it replays the
     *     log. They are also read without any replay, by an older release or if the log is lost
     */
    record Batch(long bytes, long commands, long nanos, boolean changesCluster) {}

    private final StateLimits.Flush limits;
    private final SplittableRandom random;
    /** The next flush is due at this share of the limits. */
    private double share;

    private long bytes;
    private long commands;
    private long nanos;
    private boolean changesCluster;
    private boolean dirty;
    private long firstWriteNanos;

    /** @param seed must differ between members, so that they flush at different times */
    MemtableFlushPolicy(StateLimits.Flush limits, long seed) {
        this.limits = limits;
        this.random = new SplittableRandom(seed);
        this.share = nextShare();
    }

    private double nextShare() {
        return MIN_SHARE + (1 - MIN_SHARE) * random.nextDouble();
    }

    synchronized void written(Batch batch, long nowNanos) {
        if (!dirty) {
            dirty = true;
            firstWriteNanos = nowNanos;
        }
        bytes += batch.bytes();
        commands += batch.commands();
        nanos += batch.nanos();
        changesCluster |= batch.changesCluster();
    }

    synchronized boolean isDue(long nowNanos) {
        boolean isUrgent = changesCluster || nanos >= SLOW_REPLAY_NANOS || reaches(share * SLOW_REPLAY_SHARE);
        long maxAgeNanos = isUrgent ? limits.interval().toNanos() : MAX_AGE_NANOS;
        return dirty && (reaches(share) || nowNanos - firstWriteNanos >= share * maxAgeNanos);
    }

    private boolean reaches(double part) {
        return bytes >= part * limits.bytes() || commands >= part * limits.commands();
    }

    /** Notes that a flush is starting, and returns its size. Later writes count towards the next flush. */
    synchronized long flushing() {
        long flushed = bytes;
        dirty = false;
        bytes = 0;
        commands = 0;
        nanos = 0;
        changesCluster = false;
        share = nextShare();
        return flushed;
    }
}
