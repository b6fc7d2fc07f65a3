package io.lockstep.node.serve.upkeep;

import io.lockstep.node.base.clock.Deadlines;
import io.lockstep.node.config.CompactionRule;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.failure.ExceptionMessages;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts history automatically, like etcd's {@code --auto-compaction-mode}. {@link RetentionPolicy} decides when, and up to
 * which revision.
 */
public final class AutoCompaction {
    private static final Logger LOG = LoggerFactory.getLogger(AutoCompaction.class);
    private static final long PROPOSAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Supplies whether this node leads, its newest revision, and the time on the maintenance clock. */
    public record NodeState(BooleanSupplier leads, LongSupplier revision, LongSupplier nanoTime) {}

    /** Proposes a compaction up to a revision. The future fails if the command is rejected. */
    @FunctionalInterface
    public interface CompactionProposer {
        CompletableFuture<?> compact(long revision, long deadlineNanos);
    }

    private final RetentionPolicy retention;
    private final NodeState node;
    private final CompactionProposer proposer;
    /**
     * Whether a proposal is in flight. The clock thread sets it, and the thread that completes the proposal clears it.
     */
    private final AtomicBoolean inFlight = new AtomicBoolean();
    /**
     * The revision of a compaction that has just succeeded, or 0. The thread that completes the proposal sets it before
     * it clears {@link #inFlight}; the clock thread reads it afterwards.
     */
    private volatile long doneTo;

    private AutoCompaction(RetentionPolicy retention, NodeState node, CompactionProposer proposer) {
        this.retention = retention;
        this.node = node;
        this.proposer = proposer;
    }

    /** Returns the automatic compaction for this setting, or empty if the setting turns it off. */
    public static Optional<AutoCompaction> of(
            CompactionRule rule, NodeState node, CompactionProposer proposer, RetentionAgeStore ageStore) {
        return RetentionPolicy.of(rule, ageStore, node.nanoTime().getAsLong())
                .map(retention -> new AutoCompaction(retention, node, proposer));
    }

    /** Proposes a compaction if one is due. The node's clock calls this every few milliseconds. */
    public void onTick(long nowNanos) {
        if (inFlight.get()) {
            return;
        }
        if (doneTo > 0) {
            retention.done(nowNanos, doneTo);
            doneTo = 0;
        }
        OptionalLong due = retention.due(
                nowNanos, node.revision().getAsLong(), node.leads().getAsBoolean());
        if (due.isPresent()) {
            compact(due.getAsLong());
        }
    }

    private void compact(long revision) {
        inFlight.set(true);
        proposer.compact(revision, Deadlines.after(PROPOSAL_NANOS)).whenComplete((done, failure) -> {
            if (failure == null || isCompacted(failure)) {
                if (failure == null) {
                    LOG.info("history is compacted up to revision {}", revision);
                }
                doneTo = revision;
            } else {
                LOG.warn(
                        "history could not be compacted up to revision {}, will try again: {}",
                        revision,
                        ExceptionMessages.of(failure));
            }
            inFlight.set(false);
        });
    }

    private static boolean isCompacted(Throwable failure) {
        Throwable cause = KvException.causeOf(failure);
        return cause instanceof KvException known && known.error() == KvError.COMPACTED;
    }
}
