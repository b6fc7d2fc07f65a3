package io.lockstep.node.state.apply;

import com.google.common.primitives.Longs;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.state.writer.DeduplicationLimits;
import java.time.Duration;

/** The limits of a {@code ReplicatedState}, grouped by subject. */
public record StateLimits(
        Batch batch, Flush flush, Memory memory, Maintenance maintenance, DeduplicationLimits deduplication) {
    public StateLimits(Batch batch, Flush flush, Memory memory, Maintenance maintenance) {
        this(batch, flush, memory, maintenance, DeduplicationLimits.DEFAULT);
    }

    /**
     * The limits on a batch. A batch is a group of commands whose changes are written to the database and published
     * together, and whose results are reported together.
     *
     * @param bytes a batch ends once its changes reach this size
     * @param commands a batch ends after this many commands
     * @param commandChangeBytes the maximum size of the changes of one command. This limit determines whether a command
     *     is rejected, so it must be the same on every member. Only tests override the default
     * @param pieceBytes a batch that is larger than this is written in pieces of this size. A piece takes up to three
     *     times its size in heap
     */
    public record Batch(long bytes, int commands, long commandChangeBytes, long pieceBytes) {
        public Batch(long bytes, int commands, long commandChangeBytes) {
            this(
                    bytes,
                    commands,
                    commandChangeBytes,
                    Longs.constrainToRange(Runtime.getRuntime().maxMemory() / 20, 8 * MIB, 128 * MIB));
        }
    }

    /**
     * Memtables are flushed in the background at the latest when one of these limits is reached.
     *
     * @param bytes the size of the changes since the last flush
     * @param commands the number of commands since the last flush
     * @param interval the age of the oldest unflushed write, unless there is little to flush ({@link MemtableFlushPolicy})
     */
    public record Flush(long bytes, long commands, Duration interval) {}

    /**
     * Memory outside the heap.
     *
     * @param blockCacheBytes the limit for cached blocks and memtables together
     * @param memtableBytes the limit for memtables alone
     */
    public record Memory(long blockCacheBytes, long memtableBytes) {}

    /**
     * The limits for old views and for removing compacted history.
     *
     * @param viewAge how long a view may be held after a newer one replaced it
     * @param compactionStepChanges how many changes one step of physical compaction handles, rounded up to whole
     *     revisions. Other writes wait while a step writes to the database
     */
    public record Maintenance(Duration viewAge, int compactionStepChanges) {}

    private static final long MIB = 1L << 20;

    public static StateLimits defaults() {
        return of(MemoryPlan.ofThisProcess());
    }

    public static StateLimits of(MemoryPlan plan) {
        long memtableBytes = Math.min(128 * MIB, plan.storageBytes() / 2);
        return new StateLimits(
                new Batch(MIB, 1_000, 64 * MIB),
                new Flush(memtableBytes / 2, 25_000, Duration.ofSeconds(3)),
                new Memory(plan.storageBytes(), memtableBytes),
                new Maintenance(Duration.ofSeconds(60), 5_000));
    }
}
