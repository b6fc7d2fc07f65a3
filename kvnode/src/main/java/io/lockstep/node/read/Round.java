package io.lockstep.node.read;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A group of reads that wait for the same position, which the answers to the round's questions determine. */
final class Round {
    final List<WaitingRead> reads;
    /** The moment just before the round's questions were asked; null if the round needs no questions. */
    final StalenessBound.@Nullable Mark begun;

    /**
     * Whether reaching the needed position proves that this node has every write to keys that this site or its source
     * acknowledged before the round.
     */
    final boolean isOfKeys;

    /** The part of this round that also needs the source's answer; null if there is none. */
    final @Nullable Round ofSource;

    Position needed = Position.START;

    private Round(
            List<WaitingRead> reads, StalenessBound.@Nullable Mark begun, boolean isOfKeys, @Nullable Round ofSource) {
        this.reads = reads;
        this.begun = begun;
        this.isOfKeys = isOfKeys;
        this.ofSource = ofSource;
    }

    /** Creates a round that asks no questions, for reads whose position is already known. */
    static Round ofNothing(List<WaitingRead> reads, Position needed) {
        Round round = new Round(reads, null, false, null);
        round.needed = needed;
        return round;
    }

    static Round ofKeys(List<WaitingRead> reads, StalenessBound.Mark begun) {
        return new Round(reads, begun, true, null);
    }

    /** Creates a standby's round for reads of cluster-local state, such as the members. */
    static Round ofCluster(List<WaitingRead> reads, StalenessBound.Mark begun, @Nullable Round ofSource) {
        return new Round(reads, begun, false, ofSource);
    }

    boolean hasReads() {
        return !reads.isEmpty() || (ofSource != null && ofSource.hasReads());
    }
}
