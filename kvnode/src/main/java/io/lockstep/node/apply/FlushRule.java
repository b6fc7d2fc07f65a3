package io.lockstep.node.apply;

import java.util.SplittableRandom;

/**
 * Decides when memtables are flushed to disk: by bytes, by commands, and by the age of the oldest unflushed write. This
 * limits how much of the log a node replays after a crash, and how stale its state is if it restarts without a quorum.
 *
 * <p>All members apply the same writes. With fixed limits they would all flush at the same moment, and every write
 * would wait for a flushing member. So each flush starts early, at a random fraction of the limits that differs between
 * members.
 *
 * <p>Synchronized: the apply thread counts writes, and the housekeeping thread flushes.
 */
final class FlushRule {
    private static final double MIN_SHARE = 0.7;

    private final StateLimits.Flush limits;
    private final SplittableRandom random;
    /** The next flush is due at this share of the limits. */
    private double share;

    private long bytes;
    private long commands;
    private boolean dirty;
    private long firstWriteNanos;

    /** @param seed must differ between members, so that they flush at different times */
    FlushRule(StateLimits.Flush limits, long seed) {
        this.limits = limits;
        this.random = new SplittableRandom(seed);
        this.share = nextShare();
    }

    private double nextShare() {
        return MIN_SHARE + (1 - MIN_SHARE) * random.nextDouble();
    }

    synchronized void written(long moreBytes, long moreCommands, long nowNanos) {
        if (!dirty) {
            dirty = true;
            firstWriteNanos = nowNanos;
        }
        bytes += moreBytes;
        commands += moreCommands;
    }

    synchronized boolean isDue(long nowNanos) {
        return dirty
                && (bytes >= share * limits.bytes()
                        || commands >= share * limits.commands()
                        || nowNanos - firstWriteNanos
                                >= share * limits.interval().toNanos());
    }

    /** Notes that a flush is starting, and returns its size. Later writes count towards the next flush. */
    synchronized long flushing() {
        long flushed = bytes;
        dirty = false;
        bytes = 0;
        commands = 0;
        share = nextShare();
        return flushed;
    }
}
