package io.lockstep.node.serve.read;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A group of reads that wait for this node's state to reach the same {@code ReadPosition}. See {@code ReadRounds}. */
abstract sealed class ReadRound {
    final List<WaitingRead> reads;

    ReadPosition needed = ReadPosition.START;

    private ReadRound(List<WaitingRead> reads) {
        this.reads = reads;
    }

    /** A round that sends no queries, because its reads have specified the position that they need. */
    static final class Known extends ReadRound {
        Known(List<WaitingRead> reads, ReadPosition needed) {
            super(reads);
            this.needed = needed;
        }
    }

    /** A round that sends queries to learn which position its reads need. */
    abstract static sealed class Asking extends ReadRound {
        /** The moment just before the questions were asked. */
        final StalenessBound.Timestamp begun;

        private Asking(List<WaitingRead> reads, StalenessBound.Timestamp begun) {
            super(reads);
            this.begun = begun;
        }

        /** The part of this round that also needs the source's response; null if there is none. */
        @Nullable
        OfKeys ofSource() {
            return null;
        }
    }

    /**
     * A round for reads of keys. Once this node has reached the round's position, it has every write to keys that was
     * acknowledged before the round began, either by this site or by the site that it follows.
     */
    static final class OfKeys extends Asking {
        OfKeys(List<WaitingRead> reads, StalenessBound.Timestamp begun) {
            super(reads, begun);
        }
    }

    /** A standby's round for reads of cluster-local state, such as the members. It proves nothing about keys. */
    static final class OfCluster extends Asking {
        private final @Nullable OfKeys ofSource;

        OfCluster(List<WaitingRead> reads, StalenessBound.Timestamp begun, @Nullable OfKeys ofSource) {
            super(reads, begun);
            this.ofSource = ofSource;
        }

        @Override
        @Nullable
        OfKeys ofSource() {
            return ofSource;
        }

        @Override
        boolean hasReads() {
            return super.hasReads() || (ofSource != null && ofSource.hasReads());
        }
    }

    boolean hasReads() {
        return !reads.isEmpty();
    }
}
