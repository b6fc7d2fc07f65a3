package io.lockstep.node.serve.read;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A group of reads that wait for the same position. */
abstract sealed class ReadRound {
    final List<WaitingRead> reads;

    ReadPosition needed = ReadPosition.START;

    private ReadRound(List<WaitingRead> reads) {
        this.reads = reads;
    }

    /** A round that asks no questions, because its reads have named their position. */
    static final class Known extends ReadRound {
        Known(List<WaitingRead> reads, ReadPosition needed) {
            super(reads);
            this.needed = needed;
        }
    }

    /** A round that learns its position from the answers to its questions. */
    abstract static sealed class Asking extends ReadRound {
        /** The moment just before the questions were asked. */
        final StalenessBound.Timestamp begun;

        private Asking(List<WaitingRead> reads, StalenessBound.Timestamp begun) {
            super(reads);
            this.begun = begun;
        }

        /** The part of this round that also needs the source's answer; null if there is none. */
        @Nullable
        OfKeys ofSource() {
            return null;
        }
    }

    /**
     * A round for reads of keys. Reaching its position proves that this node has every write to keys that this site or
     * its source acknowledged before the round.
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
