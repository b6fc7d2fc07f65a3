package io.lockstep.node.serve.read;

/**
 * A point in the history of the replicated state.
 *
 * @param appliedIndex the index of the last applied log entry
 * @param revision the revision of the key-value store
 */
public record ReadPosition(long appliedIndex, long revision) {
    /** The initial position, which every state has reached. */
    static final ReadPosition START = new ReadPosition(0, 0);

    /** The lowest position that is at or beyond both this one and the other. */
    ReadPosition max(ReadPosition other) {
        return new ReadPosition(Math.max(appliedIndex, other.appliedIndex), Math.max(revision, other.revision));
    }
}
